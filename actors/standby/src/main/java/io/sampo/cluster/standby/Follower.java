package io.sampo.cluster.standby;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.StandbyKey;
import io.sampo.cluster.control.catalog.model.Checkpoint;
import io.sampo.cluster.control.catalog.model.StandbyRole;
import io.sampo.cluster.data.feed.Gap;
import io.sampo.cluster.standby.core.FollowerAction;
import io.sampo.cluster.standby.core.FollowerEvent;
import io.sampo.cluster.standby.core.FollowerState;
import io.sampo.cluster.standby.core.FollowerStateMachine;
import io.sampo.cluster.standby.core.KeyedPoints;
import io.sampo.cluster.standby.remote.Definition;
import io.sampo.cluster.standby.remote.SourceRequest;
import io.sampo.cluster.standby.remote.SourceResponse;
import io.sampo.storage.engine.OperationConverter;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.schema.NewVector;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps one collection of a standby equal to its source, on a thread of its own. The pure {@link
/// FollowerStateMachine} chooses each action, and has the table of transitions. This class performs
/// the action, and reports its outcome. See `docs/contributing/protocols.md#following`.
///
/// ## Terms
///
/// - The {@link Checkpoint} has the follower's cursor, its floor and the position of any
///   comparison. The *current* one is in memory, and the *saved* one in the catalog, where the next
///   follower starts.
/// - A *copy* is a point's present state on the source, stamped with the floor.
/// - The follower's *term* changes with the link's term and with the collection's role. Each of its
///   merges and commits carries the term, and is rejected once that has ended.
/// - A merge is *in doubt* if it may have reached only some replicas.
///
/// ## States
///
/// | State | Holds while | Ends |
/// |---|---|---|
/// | Copying | The checkpoint has a comparison: at first, and after each gap | After the comparison's last page |
/// | Following | It has a cursor and no comparison | With a gap |
/// | Drained | It is following, and has read to the end of a fenced source's feed | With a gap, a failure, a new definition, or a read that is not behind the fence or not complete |
/// | Stopped | Its term has ended, or the source has lost writes and the collection has diverged | Never |
///
/// ## Steps
///
/// 1. **Open** takes a cursor at the end of the feed, and starts a comparison with a floor above
///    the stamps of both sites.
/// 2. **Read** gets the next operations, or the source's new definition, which it applies.
/// 3. **Merge** writes the operations that are after the floor to all in-sync replicas.
/// 4. **Fetch** copies the points of the other operations, after a higher floor is saved.
/// 5. **Compare** copies the differing points of the next page, whenever a read has reached the end
///    of the feed.
/// 6. **Save** commits the checkpoint, when its floor has changed or an interval has passed.
///
/// After a failure, the follower pauses, and reads again from its current cursor. Every step can be
/// repeated.
///
/// ## Invariants
///
/// The state machine asserts all but the last, so the simulation checks them too.
///
/// - `purgeBefore <= saved floor <= current floor`, and the floor never decreases.
/// - A copy is stamped with the current floor, and only after that is saved.
/// - A save commits exactly the current checkpoint.
/// - Reads and comparisons use the current cursor. It passes an operation only when that is merged
///   or its points are copied, or when a new comparison starts.
/// - A follower is never drained while a comparison runs.
/// - Each fetch asks for at least one point, and no page for more than the source accepts.
final class Follower implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(Follower.class);

  private final Site site;
  private final SourceChannel channel;
  private final UUID collection;
  private final UUID sourceId;
  private final String name;
  private final long term;
  private final DefinitionMirror mirror;
  private final AtomicLong copiedPoints = new AtomicLong();

  private volatile FollowerState state;
  private volatile boolean stopped;
  private volatile @Nullable String error;

  /** The switchover for which the collection is drained, or {@code null}. */
  private volatile @Nullable UUID drainedFor;

  /** The source's fingerprint of the definition that was applied last; empty while none is. */
  private volatile String fingerprint = "";

  // The remaining fields are confined to the follower's thread.
  private @Nullable Definition definition;

  /** The switchover whose fence was confirmed before the last read began, or {@code null}. */
  private @Nullable UUID readFor;

  private int pageLimit = StoredPoints.FIRST_PAGE_POINTS;
  private long lastReadNanos;
  private boolean hasWarnedOfSize;

  /**
   * The reason of the last gap that was logged, until a new cursor is opened. It keeps each retry
   * from logging that gap again.
   */
  private @Nullable String loggedGap;

  /**
   * True while a merge may have reached only some replicas: one that has failed, or an earlier
   * follower's last one. See {@link AbsentReplicas}.
   */
  private boolean mergeInDoubt = true;

  Follower(
      Site site,
      SourceChannel channel,
      CollectionEntry entry,
      UUID sourceId,
      long term,
      Checkpoint checkpoint) {
    this.site = site;
    this.channel = channel;
    this.collection = entry.uuid();
    this.name = entry.name();
    this.sourceId = sourceId;
    this.term = term;
    mirror = new DefinitionMirror(site, collection, term);
    state = FollowerStateMachine.start(checkpoint, site.monotonicMillis());
  }

  UUID collection() {
    return collection;
  }

  String name() {
    return name;
  }

  UUID sourceId() {
    return sourceId;
  }

  long term() {
    return term;
  }

  /** Makes the thread end after its current action. */
  void stop() {
    stopped = true;
  }

  /** Returns true if the collection has every write that the source took before this switchover. */
  boolean isDrainedFor(UUID switchover) {
    return switchover.equals(drainedFor);
  }

  Checkpoint progress() {
    return state.current();
  }

  /**
   * Returns what the collection has received, for a request to the source. Returns empty while a
   * comparison runs, and while the follower is failing or stopped.
   */
  Optional<SourceRequest.Known> received() {
    var checkpoint = progress();
    return Optional.ofNullable(checkpoint.cursor())
        .filter(_ -> checkpoint.comparison() == null && error == null && !stopped)
        .filter(_ -> !fingerprint.isEmpty())
        .map(this::describeKnown);
  }

  long copiedPoints() {
    return copiedPoints.get();
  }

  @Nullable String error() {
    return error;
  }

  @Override
  public void run() {
    while (!stopped && !Thread.currentThread().isInterrupted()) {
      var before = state;
      var next =
          FollowerStateMachine.evolve(before, attempt(before.action()), site.monotonicMillis());
      if (before.current().comparison() != null && next.current().comparison() == null) {
        LOG.info(
            "Collection {} has been compared with its source; {} points were copied",
            name,
            copiedPoints);
      }
      if (before.current().syncedMillis() != next.current().syncedMillis()) {
        // The follower has caught up, so it has repeated any merge that had failed.
        mergeInDoubt = false;
      }
      state = next;
      drainedFor =
          next.drained()
              ? (next.action() instanceof FollowerAction.Read ? readFor : drainedFor)
              : null;
      if (next.failures() == 0 && error != null) {
        LOG.info("Collection {} follows its source again", name);
        error = null;
      }
    }
  }

  private FollowerEvent attempt(FollowerAction action) {
    try {
      return perform(action);
    } catch (RuntimeException e) {
      mergeInDoubt |= action instanceof FollowerAction.Merge;
      // Only a second failure in a row is reported, because every failover or change of the
      // definition can cause one.
      if (state.failures() > 0 && !stopped) {
        if (error == null) {
          LOG.warn(
              "Collection {} cannot follow its source now, and will retry: {}",
              name,
              StandbyErrors.describe(e),
              e instanceof RejectedException ? null : e);
        }
        error = StandbyErrors.describe(e);
      }
      return new FollowerEvent.Failed();
    }
  }

  private FollowerEvent perform(FollowerAction action) {
    assert 1 <= pageLimit && pageLimit <= SourceRequest.MAX_PAGE_POINTS : pageLimit;
    switch (action) {
      case FollowerAction.Open _ -> {
        return open();
      }
      case FollowerAction.Read read -> {
        return read(read);
      }
      case FollowerAction.Fetch(var late, var batch) -> {
        var ids = late.ids().subList(0, Math.min(pageLimit, late.ids().size()));
        assert !ids.isEmpty() : "nothing to fetch";
        return toStates(
            late.key(),
            channel.copy(() ->
                channel.call(
                    new SourceRequest.Fetch(describeKnown(batch.end().cursor()), late.key(), ids))),
            null);
      }
      case FollowerAction.Compare(var cursor, var position) -> {
        return channel.copy(() -> compare(cursor, position));
      }
      case FollowerAction.Merge(var parts, _) -> {
        var batch = site.writer().inTerm(term).begin(collection);
        parts.forEach(part -> batch.add(part.key(), part.points()));
        batch.finish();
      }
      case FollowerAction.Save(var checkpoint, _) -> save(checkpoint);
      case FollowerAction.Pause(var time) -> site.pause(time);
    }
    return new FollowerEvent.Done();
  }

  private void save(Checkpoint checkpoint) {
    var stored = checkpoint.withCursor(CommandSizes.storable(checkpoint.cursor()));
    if (stored.cursor() == null && checkpoint.cursor() != null && !hasWarnedOfSize) {
      hasWarnedOfSize = true;
      LOG.warn(
          "The position of collection {} in its source is too large to store. It is followed, but a restart or a new leader will compare all its points",
          name);
    }
    commit(StandbyKey.checkpoint(collection).set(stored));
  }

  private void commit(CatalogCommand command) {
    site.commitInTerm(collection, term, List.of(command));
  }

  /**
   * Takes a new cursor, and finds the latest stamp of both sites, which the new floor must exceed.
   */
  private FollowerEvent open() {
    var head = channel.call(new SourceRequest.Open(sourceId));
    var absent = new AbsentReplicas(site, collection);
    var renewed = mergeInDoubt ? absent.exclude() : Set.<ShardId>of();
    long index = site.state().index();
    long localHlt = new ReplicaVersions(site).awaitLevel(site.entry(collection));
    if (mergeInDoubt) {
      absent.checkExcluded(renewed);
      mergeInDoubt = false;
    }
    loggedGap = null;
    return new FollowerEvent.Opened(
        head.cursor(), Math.max(localHlt, head.latestHlt()), index, head.index());
  }

  private SourceRequest.Known describeKnown(String cursor) {
    return new SourceRequest.Known(cursor, state.current().sourceIndex(), fingerprint);
  }

  private FollowerEvent read(FollowerAction.Read read) {
    var wait = channel.pace(read.backlog(), site.elapsedSince(lastReadNanos));
    if (site.entry(collection).epochs().values().stream()
        .anyMatch(shard -> shard.incarnation() > state.current().localIndex())) {
      return reportGap("a shard of this cluster has been re-created or promoted");
    }
    var switchover = channel.fence();
    long sentMillis = site.clock().millis();
    lastReadNanos = site.scheduler().nanoTime();
    var next =
        channel.call(new SourceRequest.Read(describeKnown(read.cursor()), wait.toMillis(), true));
    if (next.definition() != null) {
      fingerprint = "";
      mirror.apply(next.definition());
      definition = next.definition();
      fingerprint = Objects.requireNonNull(next.fingerprint());
      return new FollowerEvent.Redefined(next.definition().index());
    }
    var page = next.operations();
    if (page == null) {
      var reason = String.valueOf(next.gap());
      return switch (Objects.requireNonNullElse(next.rollback(), Gap.Rollback.NONE)) {
        case NONE -> reportGap(reason);
        case METADATA -> {
          logGap(reason);
          yield new FollowerEvent.RolledBack();
        }
        case WRITES -> diverge(reason);
      };
    }
    if (!page.complete()) {
      channel.avoidPeer();
    }
    if (!page.deletedKeys().isEmpty()) {
      mirror.emptyKeys(page.deletedKeys(), Objects.requireNonNull(definition));
    }
    readFor = switchover;
    return convert(
        page,
        new FollowerEvent.Position(
            page.cursor(),
            page.complete() && !page.more(),
            switchover != null && switchover.equals(page.fence()),
            page.millis(),
            Math.min(site.clock().millis(), sentMillis + page.waitedMillis())));
  }

  /** Converts a page's operations to point states, and sets apart those that need a copy. */
  private FollowerEvent convert(SourceResponse.Operations page, FollowerEvent.Position end) {
    var params = site.entry(collection).config().params();
    var converter = new OperationConverter(params);
    var points = new ArrayList<KeyedPoints>();
    var unresolved = new ArrayList<KeyedPoints>();
    long unresolvedHlt = 0;
    for (var operation : page.operations()) {
      var logged = operation.decode();
      if (logged.operation() instanceof UpdateOperation.DeleteVectorName(var vector)
          && NewVector.of(params).containsKey(vector)) {
        return reportGap("a vector name was deleted and created again");
      }
      var states =
          new KeyedPoints(operation.key(), converter.convert(logged.stamp(), logged.operation()));
      if (states.points().isEmpty()) {
        continue;
      }
      if (operation.copied() || !converter.isComplete(logged.operation())) {
        unresolved.add(states);
        unresolvedHlt =
            states.points().stream()
                .mapToLong(point -> point.stamps().latest().hlt())
                .reduce(Math.max(unresolvedHlt, logged.stamp().hlt()), Math::max);
      } else {
        points.add(states);
      }
    }
    return new FollowerEvent.Changes(points, unresolved, unresolvedHlt, end);
  }

  private FollowerEvent reportGap(String reason) {
    logGap(reason);
    return new FollowerEvent.Gap();
  }

  private void logGap(String reason) {
    if (!reason.equals(loggedGap)) {
      loggedGap = reason;
      LOG.info("Comparing all points of collection {} with its source: {}", name, reason);
    }
  }

  /**
   * Marks the collection as diverged, and ends this follower. The points stay as they are until an
   * operator decides, because they may be the only copy of writes that the source has lost.
   */
  private FollowerEvent diverge(String reason) {
    var role =
        site.newRole(
            site.link()
                .orElseThrow(
                    () -> RejectedException.shardUnavailable("this cluster has been promoted")),
            sourceId,
            StandbyRole.State.DIVERGED);
    // The lost writes may be older than this cluster's last promotion, so an export must not begin
    // at that promotion.
    commit(StandbyKey.switchover(collection).remove());
    commit(StandbyKey.role(collection).set(role));
    LOG.warn(
        "Collection {} keeps its points and stops following, because its source was rolled back: {}."
            + " Run `sampo promote` to keep them, or `sampo follow --export DIR` to save and replace them",
        name,
        reason);
    stop();
    return new FollowerEvent.Failed();
  }

  private FollowerEvent compare(String cursor, String position) {
    var at = ComparisonPosition.parse(position, site.entry(collection)).orElse(null);
    if (at == null) {
      return new FollowerEvent.States(new KeyedPoints(null, List.of()), List.of(), null);
    }
    var own =
        new StoredPoints(site, collection, null, Reservation.UNLIMITED)
            .page(at.key(), at.after(), pageLimit);
    int ownLimit = StoredPoints.nextLimit(pageLimit, own.alive());
    var hashes = own.alive().stream().map(SourceRequest.PointHash::of).toList();
    var differing =
        channel.call(
            new SourceRequest.Compare(
                describeKnown(cursor), at.key(), at.after(), own.last(), hashes, pageLimit));
    var states = toStates(at.key(), differing, at.next(differing.last(), site.entry(collection)));
    pageLimit = Math.min(pageLimit, ownLimit);
    return states;
  }

  private FollowerEvent toStates(
      @Nullable ShardKey key, SourceResponse.Points response, @Nullable String next) {
    var alive = response.decode();
    pageLimit = Math.clamp(response.nextLimit(), 1, SourceRequest.MAX_PAGE_POINTS);
    copiedPoints.addAndGet((long) alive.size() + response.absent().size());
    return new FollowerEvent.States(new KeyedPoints(key, alive), response.absent(), next);
  }
}
