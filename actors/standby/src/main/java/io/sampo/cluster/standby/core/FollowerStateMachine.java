package io.sampo.cluster.standby.core;

import io.sampo.cluster.control.catalog.model.Checkpoint;
import io.sampo.cluster.standby.core.FollowerAction.Backlog;
import io.sampo.cluster.standby.core.FollowerAction.Batch;
import io.sampo.cluster.standby.core.FollowerAction.Compare;
import io.sampo.cluster.standby.core.FollowerAction.Fetch;
import io.sampo.cluster.standby.core.FollowerAction.LateIds;
import io.sampo.cluster.standby.core.FollowerAction.Merge;
import io.sampo.cluster.standby.core.FollowerAction.Open;
import io.sampo.cluster.standby.core.FollowerAction.Page;
import io.sampo.cluster.standby.core.FollowerAction.Pause;
import io.sampo.cluster.standby.core.FollowerAction.Read;
import io.sampo.cluster.standby.core.FollowerAction.Save;
import io.sampo.cluster.standby.core.FollowerEvent.Changes;
import io.sampo.cluster.standby.core.FollowerEvent.Opened;
import io.sampo.cluster.standby.core.FollowerEvent.States;
import io.sampo.runtime.Backoff;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.ShardKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The protocol by which a collection follows another. A comparison alternates with reads, so that a
 * long copy does not outlast the source's history. See {@link Floor} for why both can be merged.
 *
 * <table>
 * <caption>Transitions</caption>
 * <tr><th>action</th><th>outcome</th><th>next</th></tr>
 * <tr><td>Open</td><td>Opened</td><td>Save a higher floor and a new comparison; Read</td></tr>
 * <tr><td>Read</td><td>Gap</td><td>Open</td></tr>
 * <tr><td>Read</td><td>RolledBack</td><td>Forget the cursor and the source's index; Open</td></tr>
 * <tr><td>Read</td><td>Redefined</td><td>Save; Read</td></tr>
 * <tr><td>Read</td><td>Changes</td><td>Merge those that are not late</td></tr>
 * <tr><td>Merge</td><td>late points remain</td><td>Save a higher floor, once; Fetch</td></tr>
 * <tr><td>Merge</td><td>none remain</td><td>Save if due; Compare if caught up, or Read</td></tr>
 * <tr><td>Fetch, Compare</td><td>States</td><td>Merge their copies</td></tr>
 * <tr><td>any</td><td>Failed</td><td>Pause; Save what was merged; Read from there</td></tr>
 * </table>
 */
public final class FollowerStateMachine {
  /**
   * The time between checkpoints while points are merged. It bounds what a new follower reads
   * again, and spares most reads a commit.
   */
  private static final Duration SAVE_INTERVAL = Duration.ofSeconds(5);

  /**
   * The time between checkpoints of an idle collection. They raise its floor, so that its replicas
   * can purge.
   */
  private static final Duration IDLE_SAVE_INTERVAL = Duration.ofMinutes(5);

  /**
   * How far the floor stays behind the source's clock, so that operations are rarely late. It is
   * also how long a floor must have been committed before replicas purge up to it, because a failed
   * merge may still be spreading among them.
   */
  private static final Duration RETENTION = Duration.ofMinutes(10);

  private static final Backoff BACKOFF = Backoff.ofMillis(50, 3_200);

  private FollowerStateMachine() {}

  public static FollowerState start(Checkpoint checkpoint, long nowMillis) {
    return new FollowerState(
        checkpoint,
        new FollowerState.Saved(checkpoint, nowMillis, checkpoint.floor(), nowMillis, false),
        resume(checkpoint),
        0,
        false,
        0);
  }

  /** Returns the state after the outcome of the state's action. */
  public static FollowerState evolve(FollowerState state, FollowerEvent event, long nowMillis) {
    var next = transition(state, event, nowMillis);
    var current = next.current();
    assert current.floor() >= state.current().floor() : "the floor has decreased";
    assert next.saved().checkpoint().floor() <= current.floor() : "the saved floor is ahead";
    assert !next.drained() || current.comparison() == null : "drained during a comparison";
    assert usesCursor(next.action(), current) : "not at the current cursor: " + next.action();
    return next;
  }

  private static boolean usesCursor(FollowerAction action, Checkpoint current) {
    return switch (action) {
      case Read read -> Objects.equals(read.cursor(), current.cursor());
      case Compare compare -> Objects.equals(compare.cursor(), current.cursor());
      case Save save -> usesCursor(save.then(), current);
      case Open _, Merge _, Fetch _, Pause _ -> true;
    };
  }

  private static FollowerState transition(
      FollowerState state, FollowerEvent event, long nowMillis) {
    if (event instanceof FollowerEvent.Failed) {
      var pause = BACKOFF.after(state.failures() + 1);
      return state.withOutcome(state.failures() + 1, false).then(new Pause(pause));
    }
    return switch (state.action()) {
      case Pause _ -> afterPause(state, nowMillis);
      case Open _ -> afterOpen(state, (Opened) event, nowMillis);
      case Read _ -> afterRead(state, event, nowMillis);
      case Save save -> afterSave(state, save, nowMillis);
      case Merge(_, Batch batch) -> advance(state, batch, nowMillis);
      case Merge(_, Page page) -> afterPage(state.afterMerge(), page, nowMillis);
      case Fetch fetch -> afterFetch(state, fetch, (States) event);
      case Compare _ -> copy(state, (States) event, new Page(((States) event).next()));
    };
  }

  private static FollowerAction resume(Checkpoint checkpoint) {
    return checkpoint.cursor() == null
        ? new Open()
        : new Read(checkpoint.cursor(), Backlog.PENDING);
  }

  /**
   * Resumes after a failure, and first saves any unsaved merges. If the source comes back rolled
   * back, only a committed cursor shows a later follower that the source has lost those writes.
   */
  private static FollowerState afterPause(FollowerState state, long nowMillis) {
    var next = resume(state.current());
    return state.saved().outdated() ? save(state, next, nowMillis) : state.then(next);
  }

  private static FollowerState afterOpen(FollowerState state, Opened opened, long nowMillis) {
    var checkpoint = state.current();
    var next =
        checkpoint
            .withCursor(opened.cursor())
            .withFloor(Math.max(checkpoint.floor(), opened.latestHlt()) + 1)
            .withComparison(Checkpoint.FIRST_PAGE)
            .withIndexes(
                opened.localIndex(), Math.max(checkpoint.sourceIndex(), opened.sourceIndex()));
    return save(state.with(next), resume(next), nowMillis);
  }

  private static FollowerState afterRead(FollowerState state, FollowerEvent event, long nowMillis) {
    var checkpoint = state.current();
    var undrained = state.withOutcome(state.failures(), false);
    return switch (event) {
      case Changes changes -> split(state, changes, nowMillis);
      case FollowerEvent.Gap _ -> undrained.then(new Open());
      case FollowerEvent.RolledBack _ ->
          undrained
              .with(checkpoint.withCursor(null).withIndexes(checkpoint.localIndex(), 0))
              .then(new Open());
      case FollowerEvent.Redefined(var index) ->
          save(
              undrained.with(checkpoint.withIndexes(checkpoint.localIndex(), index)),
              resume(checkpoint),
              nowMillis);
      case FollowerEvent.Done _, FollowerEvent.Failed _, Opened _, States _ ->
          throw new IllegalStateException(event + " cannot follow a read");
    };
  }

  /** Merges the states that are after the floor, and lists the other points for copies. */
  private static FollowerState split(FollowerState state, Changes changes, long nowMillis) {
    if (changes.points().isEmpty() && changes.unresolved().isEmpty()) {
      return finish(state, changes.end(), Backlog.NONE, nowMillis);
    }
    long latestHlt = 0;
    long floor = state.current().floor();
    long lateHlt = Math.max(floor + 1, changes.unresolvedHlt());
    var fresh = new ArrayList<KeyedPoints>();
    var late = new LinkedHashMap<Optional<ShardKey>, Set<PointId>>();
    for (var part : changes.points()) {
      var merged = new ArrayList<ReplicatedPoint>();
      for (var point : part.points()) {
        latestHlt = Math.max(latestHlt, point.stamps().latest().hlt());
        if (Floor.isLate(point, floor)) {
          late.computeIfAbsent(Optional.ofNullable(part.key()), _ -> new LinkedHashSet<>())
              .add(point.id());
          lateHlt = Math.max(lateHlt, point.stamps().latest().hlt());
        } else {
          merged.add(point);
        }
      }
      fresh.add(new KeyedPoints(part.key(), merged));
    }
    for (var part : changes.unresolved()) {
      part.points()
          .forEach(point ->
              late.computeIfAbsent(Optional.ofNullable(part.key()), _ -> new LinkedHashSet<>())
                  .add(point.id()));
    }
    var ids =
        late.entrySet().stream()
            .map(part -> new LateIds(part.getKey().orElse(null), List.copyOf(part.getValue())))
            .toList();
    return state
        .afterReading(latestHlt)
        .then(new Merge(fresh, new Batch(changes.end(), ids, lateHlt)));
  }

  private static FollowerState advance(FollowerState state, Batch batch, long nowMillis) {
    if (batch.late().isEmpty()) {
      return finish(state.afterMerge(), batch.end(), Backlog.RECENT, nowMillis);
    }
    var fetch =
        new Fetch(
            batch.late().getFirst(),
            new Batch(batch.end(), batch.late().subList(1, batch.late().size()), 0));
    // Commit a higher floor first. An earlier copy of these points may be stamped with the present
    // one, and would tie with the new copy.
    return batch.lateHlt() == 0
        ? state.then(fetch)
        : save(state.with(state.current().withFloor(batch.lateHlt())), fetch, nowMillis);
  }

  private static FollowerState afterFetch(FollowerState state, Fetch fetch, States states) {
    var fetched = new HashSet<>(states.absent());
    states.alive().points().forEach(point -> fetched.add(point.id()));
    var rest = fetch.points().ids().stream().filter(id -> !fetched.contains(id)).toList();
    var late = new ArrayList<>(fetch.batch().late());
    if (!rest.isEmpty()) {
      late.addFirst(new LateIds(fetch.points().key(), rest));
    }
    return copy(state, states, new Batch(fetch.batch().end(), late, 0));
  }

  /**
   * Merges the source's points as copies. They are stamped with the committed floor, so that a
   * later follower, which starts from that floor, never stamps its copies lower.
   */
  private static FollowerState copy(
      FollowerState state, States states, FollowerAction.Progress then) {
    long floor = state.saved().checkpoint().floor();
    assert floor == state.current().floor() : "a copy before its floor is saved";
    return state.then(new Merge(List.of(Floor.copies(states, floor)), then));
  }

  /** Advances the cursor after all of a read is merged or copied, and chooses the next action. */
  private static FollowerState finish(
      FollowerState state, FollowerEvent.Position end, Backlog backlog, long nowMillis) {
    var checkpoint = state.current().withCursor(end.cursor());
    var position = checkpoint.comparison();
    boolean compares = end.caughtUp() && position != null;
    boolean inSync = end.caughtUp() && position == null;
    if (inSync) {
      checkpoint = checkpoint.withSynced(end.localMillis());
    }
    var next =
        state.with(checkpoint).withOutcome(compares ? state.failures() : 0, inSync && end.fenced());
    FollowerAction action =
        compares && position != null
            ? new Compare(end.cursor(), position)
            : new Read(
                end.cursor(),
                end.caughtUp() || backlog == Backlog.NONE ? backlog : Backlog.PENDING);
    if (!isSaveDue(next, nowMillis)) {
      return next.then(action);
    }
    // The source's time is that of its stamps if those are later: a shard that has once seen a time
    // in the far future keeps stamping ahead of its clock.
    long sourceHlt = Math.max(Floor.hlt(end.sourceMillis()), state.latestHlt());
    long horizon = inSync ? sourceHlt - Floor.hlt(RETENTION.toMillis()) : 0;
    return save(
        next.with(checkpoint.withFloor(Math.max(checkpoint.floor(), horizon))), action, nowMillis);
  }

  private static FollowerState afterPage(FollowerState state, Page page, long nowMillis) {
    var checkpoint = state.current().withComparison(page.next());
    var next = state.with(checkpoint).withOutcome(0, false).then(resume(checkpoint));
    return page.next() == null ? save(next, next.action(), nowMillis) : next;
  }

  private static boolean isSaveDue(FollowerState state, long nowMillis) {
    var saved = state.saved();
    var interval = saved.outdated() ? SAVE_INTERVAL : IDLE_SAVE_INTERVAL;
    return state.current().floor() != saved.checkpoint().floor()
        || Math.abs(nowMillis - saved.atMillis()) >= interval.toMillis();
  }

  private static FollowerState save(FollowerState state, FollowerAction then, long nowMillis) {
    assert state.saved().agingFloor() <= state.saved().checkpoint().floor()
        : "replicas would purge beyond the saved floor";
    var next =
        hasAged(state.saved(), nowMillis)
            ? state.current().withPurgeBefore(state.saved().agingFloor())
            : state.current();
    return state.with(next).then(new Save(next, then));
  }

  private static FollowerState afterSave(FollowerState state, Save save, long nowMillis) {
    assert save.checkpoint().equals(state.current()) : "an outdated checkpoint was saved";
    var before = state.saved();
    var saved =
        save.checkpoint().purgeBefore() == before.agingFloor() && hasAged(before, nowMillis)
            ? new FollowerState.Saved(
                save.checkpoint(), nowMillis, save.checkpoint().floor(), nowMillis, false)
            : new FollowerState.Saved(
                save.checkpoint(), nowMillis, before.agingFloor(), before.agingMillis(), false);
    return state.with(saved).then(save.then());
  }

  private static boolean hasAged(FollowerState.Saved saved, long nowMillis) {
    return nowMillis - saved.agingMillis() >= RETENTION.toMillis();
  }
}
