package io.sampo.shard.replication;

import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.core.ReplicaRoutingAndConsistencyRules;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.handle.ReplicaReads;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.WriteEffect;
import io.sampo.shard.model.WriteOptions;
import io.sampo.shard.model.WriteTerms;
import io.sampo.storage.model.ExpiryCutoff;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.schema.Expiry;
import io.sampo.storage.shard.Deadline;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the expired points of the shards that this peer leads. Reads hide them already, so this
 * only frees their space, and it waits whenever a deletion could lose a renewal.
 *
 * <ol>
 *   <li>It takes the time, less a grace period.
 *   <li>It fetches the operations that only other replicas have, which may renew points.
 *   <li>As the elected leader, it replicates tombstones that override only the versions it has
 *       seen. A concurrent upsert on any replica wins against them.
 * </ol>
 */
public final class ExpiredPointDeleter {
  private static final Logger LOG = LoggerFactory.getLogger(ExpiredPointDeleter.class);

  private static final Duration PERIOD = Duration.ofSeconds(5);

  /**
   * How long an expired point stays stored. Each peer keeps within ten seconds of the median clock,
   * so after this time no peer shows or renews the point.
   */
  private static final Duration GRACE = Duration.ofSeconds(30);

  /** Points per operation. Other writes to the shard wait some milliseconds for each. */
  private static final int BATCH_POINTS = 4_096;

  /** Operations per shard and round, so that one backlog does not hold up the other shards. */
  private static final int MAX_BATCHES = 64;

  /** A closed replica opens at most this often to delete points, however steadily they expire. */
  private static final Duration MIN_CLOSED_TIME = Duration.ofMinutes(1);

  /** Closed replicas that one round may open. */
  private static final int MAX_OPENED = 64;

  private static final Duration STEP_TIMEOUT = Duration.ofSeconds(60);

  /**
   * The collaborators beside replication.
   *
   * @param clock the time for write timestamps, which follows the other peers if it is far off
   * @param onDeleted receives the number of points in each deletion
   * @param scans reads payloads in the background
   */
  public record Dependencies(
      ReplicaRegistry replicas,
      ClusterMembershipView peers,
      InstantSource clock,
      LongConsumer onDeleted,
      Scheduler scheduler,
      Executor scans) {}

  private final ReplicationComponents replication;
  private final ReplicaSetTracker sets;
  private final ClusterMembershipView peers;
  private final Dependencies dependencies;
  private final DueReplicas closed = new DueReplicas();

  /** Whether the last round had a failure. Only the first of a series is logged. */
  private boolean failing;

  public ExpiredPointDeleter(ReplicationComponents replication, Dependencies dependencies) {
    this.replication = replication;
    this.sets = replication.sets();
    this.peers = dependencies.peers();
    this.dependencies = dependencies;
    dependencies.replicas().onClosed(this::schedule);
  }

  /** Notes when a closed replica will have points to delete. */
  private void schedule(ReplicaId id) {
    var earliest =
        dependencies
            .replicas()
            .find(id)
            .map(found -> found.stats().earliestDatetimeMicros())
            .orElse(OptionalLong.empty());
    closed.remove(id);
    if (earliest.isPresent()) {
      sets.of(id)
          .settings()
          .expiry()
          .ifPresent(expiry -> {
            var due =
                Instant.EPOCH
                    .plus(earliest.getAsLong(), ChronoUnit.MICROS)
                    .plus(expiry.after())
                    .plus(GRACE);
            var soonest = dependencies.clock().instant().plus(MIN_CLOSED_TIME);
            closed.put(id, due.isAfter(soonest) ? due : soonest);
          });
    }
  }

  /** Runs rounds periodically, on an executor that may block. */
  public void start(Executor executor) {
    dependencies.scheduler().repeat(PERIOD, executor, this::runRound);
  }

  /** Deletes the points that are due, shard by shard. Blocks. */
  public synchronized void runRound() {
    boolean failed = false;
    var due = closed.take(dependencies.clock().instant(), MAX_OPENED);
    var shards = new LinkedHashSet<>(dependencies.replicas().resident().keySet());
    shards.addAll(due);
    for (var id : shards) {
      try {
        deleteFrom(id);
      } catch (RuntimeException e) {
        if (!failing && !failed) {
          LOG.warn(
              "Cannot delete the expired points of {} now, and will retry: {}",
              sets.describe(id),
              Futures.cause(e).toString());
        }
        failed = true;
      }
    }
    due.forEach(this::schedule); // for those that have stayed closed
    failing = failed;
  }

  private void deleteFrom(ReplicaId id) {
    var expiry = sets.of(id).settings().expiry().orElse(null);
    var local = dependencies.replicas().find(id).filter(ReplicaHandle::leads).orElse(null);
    if (expiry == null || local == null || !isLeader(id) || !mayDelete(id, expiry)) {
      return;
    }
    var cutoff = ExpiryCutoff.of(expiry, dependencies.clock().instant().minus(GRACE));
    if (!hasExpired(local.reads(), cutoff) || !peers.isUpToDate() || !fetchFromOthers(id)) {
      return;
    }
    long deleted = BATCH_POINTS;
    for (int batch = 0; batch < MAX_BATCHES && deleted == BATCH_POINTS; batch++) {
      deleted = deleteBatch(id, local, expiry, cutoff);
      dependencies.onDeleted().accept(deleted);
    }
  }

  private boolean isLeader(ReplicaId id) {
    return ReplicaRoutingAndConsistencyRules.leaders(
            sets.of(id), WriteOptions.Ordering.MEDIUM, peer -> peers.fitness(PeerUse.LEAD, peer))
        .stream()
        .findFirst()
        .equals(Optional.of(sets.self()));
  }

  /**
   * Returns false if a renewal may be out of reach: on a replica that is down or out of sync, in
   * the shard that a point is moving from, or in a collection whose operations this one receives.
   * Also returns false if no other peer checks this clock.
   */
  private boolean mayDelete(ReplicaId id, Expiry expiry) {
    var set = sets.of(id);
    return set.settings().expiry().equals(Optional.of(expiry))
        && !sets.movesPoints(id)
        && sets.committed().retainedFrom(id.collection()).isEmpty()
        && set.regular().stream()
            .allMatch(peer ->
                set.states().get(peer) == ReplicaState.ACTIVE && peers.allows(PeerUse.WORK, peer))
        && peers.hasQuorum()
        && (peers.known().size() == 1 || peers.allowing(PeerUse.CALL).size() > 1);
  }

  private boolean hasExpired(ReplicaReads local, ExpiryCutoff cutoff) {
    return Futures.join(
        CompletableFuture.supplyAsync(
            () -> !local.data().tombstonesOfExpired(cutoff, 1, deadline()).isEmpty(),
            dependencies.scans()),
        STEP_TIMEOUT,
        dependencies.scheduler());
  }

  private boolean fetchFromOthers(ReplicaId id) {
    return sets.of(id).othersInSync().stream()
        .allMatch(peer ->
            Futures.join(
                    replication.catchUp().from(peer, id), STEP_TIMEOUT, dependencies.scheduler())
                instanceof WalCatchUp.Result.CaughtUp);
  }

  private long deleteBatch(ReplicaId id, ReplicaHandle local, Expiry expiry, ExpiryCutoff cutoff) {
    var draft =
        new ReplicaWriteRequest.Conditional((view, _) -> {
          var tombstones = view.tombstonesOfExpired(cutoff, BATCH_POINTS, deadline());
          return new ReplicaWriteRequest.Resolved(
              new UpdateOperation.MergePoints(tombstones),
              new WriteEffect((long) tombstones.size(), null, null));
        });
    var write =
        new LeaderWrite(
            draft,
            WriteTerms.when(() -> mayDelete(id, expiry)),
            LeaderWrite.Order.EXCLUSIVE,
            sets.of(id).leader().epoch(),
            null);
    var result =
        Futures.join(
            replication.writeLeader().write(id, local, write, WriteOptions.WAIT),
            STEP_TIMEOUT,
            dependencies.scheduler());
    return Objects.requireNonNullElse(result.changed(), 0L);
  }

  private static Deadline deadline() {
    return Deadline.in("Finding expired points", STEP_TIMEOUT);
  }
}
