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

/**
 * Performs the actions of one collection's {@link FollowerStateMachine}, on a thread of its own.
 */
final class Follower implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(Follower.class);

  private final Site site;
  private final SourceChannel source;
  private final UUID collection;
  private final UUID sourceId;
  private final String name;
  private final long term;
  private final DefinitionMirror mirror;
  private final AtomicLong copiedPoints = new AtomicLong();

  private volatile FollowerState state;
  private volatile boolean stopped;
  private volatile @Nullable String error;
  private volatile @Nullable UUID drainedFor;
  private volatile String fingerprint = "";

  // The rest is confined to the follower's thread.
  private @Nullable Definition definition;
  private @Nullable UUID readFor;
  private int pageLimit = StoredPoints.FIRST_PAGE_POINTS;
  private long lastReadNanos;
  private boolean hasWarnedOfSize;

  /** The gap that no new cursor has closed yet. Each retry finds it again. */
  private @Nullable String loggedGap;

  /**
   * True while a failed merge, or one of an earlier follower, may have reached only one replica.
   */
  private boolean mergeInDoubt = true;

  Follower(
      Site site,
      SourceChannel source,
      CollectionEntry entry,
      UUID sourceId,
      long term,
      Checkpoint checkpoint) {
    this.site = site;
    this.source = source;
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

  /** Lets the thread end after its current action. */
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

  /** Returns what the collection has of its source; empty while it is copying or failing. */
  Optional<SourceRequest.Known> received() {
    var now = progress();
    return Optional.ofNullable(now.cursor())
        .filter(_ -> now.comparison() == null && error == null && !stopped)
        .filter(_ -> !fingerprint.isEmpty())
        .map(this::known);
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
        mergeInDoubt = false; // all that was read before has been merged again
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
      // Failovers and changes of the definition cause single failures.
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
    switch (action) {
      case FollowerAction.Open _ -> {
        return open();
      }
      case FollowerAction.Read read -> {
        return read(read);
      }
      case FollowerAction.Fetch(var late, var batch) -> {
        var ids = late.ids().subList(0, Math.min(pageLimit, late.ids().size()));
        return states(
            late.key(),
            source.copy(() ->
                source.call(new SourceRequest.Fetch(known(batch.end().cursor()), late.key(), ids))),
            null);
      }
      case FollowerAction.Compare(var cursor, var position) -> {
        return source.copy(() -> compare(cursor, position));
      }
      case FollowerAction.Merge(var parts, _) -> {
        var batch = site.stamped().inTerm(term).begin(collection);
        parts.forEach(part -> batch.add(part.key(), part.points()));
        batch.finish();
      }
      case FollowerAction.Save(var checkpoint, _) -> save(checkpoint);
      case FollowerAction.Pause(var time) -> StandbyWaits.pause(site.scheduler(), time);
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
    StandbyWaits.await(
        site.metadata().execute(site.inTerm(collection, term, List.of(command)), null));
  }

  private FollowerEvent open() {
    var head = source.call(new SourceRequest.Open(sourceId));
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

  private SourceRequest.Known known(String cursor) {
    return new SourceRequest.Known(cursor, state.current().sourceIndex(), fingerprint);
  }

  private FollowerEvent read(FollowerAction.Read read) {
    var wait = source.pace(read.backlog(), site.elapsedSince(lastReadNanos));
    if (site.entry(collection).epochs().values().stream()
        .anyMatch(shard -> shard.incarnation() > state.current().localIndex())) {
      return gap("a shard of this cluster has been re-created or promoted");
    }
    var switchover = source.fence();
    long sentMillis = site.clock().millis();
    lastReadNanos = site.scheduler().nanoTime();
    var next = source.call(new SourceRequest.Read(known(read.cursor()), wait.toMillis(), true));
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
        case NONE -> gap(reason);
        case METADATA -> {
          logGap(reason);
          yield new FollowerEvent.RolledBack();
        }
        case WRITES -> diverge(reason);
      };
    }
    if (!page.complete()) {
      source.avoidPeer();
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

  private FollowerEvent convert(SourceResponse.Operations page, FollowerEvent.Position end) {
    var params = site.entry(collection).config().params();
    var converter = new OperationConverter(params);
    var points = new ArrayList<KeyedPoints>();
    var unresolved = new ArrayList<KeyedPoints>();
    long unresolvedHlt = 0;
    for (var one : page.operations()) {
      var logged = one.decode();
      if (logged.operation() instanceof UpdateOperation.DeleteVectorName(var vector)
          && NewVector.of(params).containsKey(vector)) {
        return gap("a vector name was deleted and created again");
      }
      var states =
          new KeyedPoints(one.key(), converter.convert(logged.stamp(), logged.operation()));
      if (states.points().isEmpty()) {
        continue;
      }
      if (one.copied() || !converter.isComplete(logged.operation())) {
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

  private FollowerEvent gap(String reason) {
    logGap(reason);
    return new FollowerEvent.Gap();
  }

  private void logGap(String reason) {
    if (!reason.equals(loggedGap)) {
      loggedGap = reason;
      LOG.info("Comparing all points of collection {} with its source: {}", name, reason);
    }
  }

  /** Ends this follower, and leaves the points as they are until an operator decides. */
  private FollowerEvent diverge(String reason) {
    var role =
        site.newRole(
            site.link()
                .orElseThrow(() -> StandbyErrors.unavailable("this cluster has been promoted")),
            sourceId,
            StandbyRole.State.DIVERGED);
    // The source may have lost writes from before an earlier promotion, so no export begins there.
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
        source.call(
            new SourceRequest.Compare(
                known(cursor), at.key(), at.after(), own.last(), hashes, pageLimit));
    var states = states(at.key(), differing, at.next(differing.last(), site.entry(collection)));
    pageLimit = Math.min(pageLimit, ownLimit);
    return states;
  }

  private FollowerEvent states(
      @Nullable ShardKey key, SourceResponse.Points response, @Nullable String next) {
    var alive = response.decode();
    pageLimit = Math.clamp(response.nextLimit(), 1, SourceRequest.MAX_PAGE_POINTS);
    copiedPoints.addAndGet((long) alive.size() + response.absent().size());
    return new FollowerEvent.States(new KeyedPoints(key, alive), response.absent(), next);
  }
}
