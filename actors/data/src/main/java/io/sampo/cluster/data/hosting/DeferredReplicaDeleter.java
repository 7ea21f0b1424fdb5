package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.StandbyRules;
import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.actor.LocalReplicaAssignment;
import io.sampo.shard.core.HlcPhysicalClock;
import io.sampo.shard.handle.ReplicaStatus;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaPosition;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Stamp;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the deletion of a moved or dropped local replica, because it may hold the only copy of a
 * write, or of the shard. Meanwhile the replica stays open in the Dead state, accepts no writes,
 * and can be promoted. This also covers replicas that were removed while the process was down.
 *
 * <p>The replica is deleted only when one of these holds, however long that takes:
 *
 * <ol>
 *   <li>Its shard was deleted, or is in a later incarnation: the user has given up these data.
 *   <li>An in-sync replica has fetched all its writes, and one has confirmed that it holds the
 *       shard.
 *   <li>Its writes must not or cannot be handed over, and an in-sync replica has confirmed that it
 *       holds the shard.
 * </ol>
 *
 * <p>In the last two cases, a replica that was in sync is first <i>retained</i> for a {@link
 * RetentionWindow}, and the shard must then be confirmed again. A peer that was removed from its
 * cluster deletes only the replicas that it has retained since their move. Thread-safe.
 */
public final class DeferredReplicaDeleter {
  private static final Logger LOG = LoggerFactory.getLogger(DeferredReplicaDeleter.class);

  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration MERGE_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL = Duration.ofMillis(50);
  private static final Duration RESHARDING_PAUSE = Duration.ofMillis(300);

  /**
   * If a removed replica's last write is older than this, its writes are not copied to another
   * replica. Tombstones expire after ten minutes, so copying older data could resurrect deleted
   * points.
   */
  private static final Duration MAX_IDLE_TIME = Duration.ofMinutes(8);

  /** After about a minute of attempts, the replica counts as kept, and is retried slowly. */
  private static final int QUICK_ATTEMPTS = 1200;

  private static final Duration SLOW_POLL = Duration.ofSeconds(1);

  private final ReplicaRegistry replicas;
  private final ReplicaClient client;
  private final ClusterMembershipView peers;
  private final PeerId self;
  private final InSyncReplicaProbe probe;
  private final Scheduler scheduler;
  private final Executor executor;
  private final Map<ReplicaId, Leaving> leaving = new HashMap<>();

  private CatalogState state = CatalogState.EMPTY;
  private BiConsumer<ReplicaId, BooleanSupplier> watcher = (_, _) -> {};
  private volatile Predicate<ReplicaId> isRetained = _ -> false;

  /** A removed replica that stays open. The deleter's lock guards its mutable fields. */
  private static final class Leaving {
    final LocalReplicaAssignment replica;

    /** The catalog index at which it was removed. */
    final long since;

    int attempts;

    /** True once a current catalog has shown that its writes must never reach another replica. */
    boolean isOutdated;

    /** True once it could have been deleted, but is retained. No write is left to hand over. */
    boolean isSpare;

    /** True if it was in sync in this process, rather than left over on the disk. */
    final boolean hasServed;

    Leaving(LocalReplicaAssignment replica, long since, boolean hasServed) {
      this.hasServed = hasServed;
      this.replica = replica;
      this.since = since;
    }
  }

  /** Creates the tracker; {@code executor} sends removed replicas' writes to other peers. */
  public DeferredReplicaDeleter(
      ReplicaRegistry replicas,
      ReplicaClient client,
      ClusterMembershipView peers,
      PeerId self,
      Scheduler scheduler,
      Executor executor) {
    this.replicas = replicas;
    this.client = client;
    this.peers = peers;
    this.self = self;
    this.probe = new InSyncReplicaProbe(this::state, replicas, client, peers, self);
    this.scheduler = scheduler;
    this.executor = executor;
  }

  /**
   * Returns the moved or dropped replicas that must stay open until their writes are copied.
   *
   * @param unassigned the replicas that this peer has lost since the last call; at startup, those
   *     that it has on disk although they are not assigned to it
   * @param over called when such a replica can be deleted
   */
  synchronized List<LocalReplicaAssignment> retain(
      List<LocalReplicaAssignment> unassigned, CatalogState now, Runnable over) {
    state = now;
    leaving.values().removeIf(this::endsWithCatalog);
    for (var gone : unassigned) {
      var id = gone.id();
      if (exists(id)) {
        var dead =
            new LocalReplicaAssignment(id, gone.folder(), gone.config(), ReplicaState.DEAD, false);
        var leaves = new Leaving(dead, now.index(), gone.state().isActive());
        leaving.put(id, leaves);
        watcher.accept(id, () -> isCurrent(leaves));
        later(leaves, over);
      }
    }
    return leaving.values().stream().map(leaves -> leaves.replica).toList();
  }

  /**
   * Passes each replica that leaves to {@code watcher}, with a test whether it is still kept.
   *
   * @param isRetained tests whether a replica must stay although another peer has all its writes
   */
  synchronized void watch(
      BiConsumer<ReplicaId, BooleanSupplier> watcher, Predicate<ReplicaId> isRetained) {
    this.isRetained = isRetained;
    this.watcher = watcher;
  }

  /** Returns true if the replica's shard was deleted, or the replica is assigned here again. */
  private boolean endsWithCatalog(Leaving leaves) {
    var id = leaves.replica.id();
    boolean isFilled = entry(id).filter(now -> now.isFilled(id.shard(), self)).isPresent();
    boolean isDead = state.stateAt(self, id).filter(ReplicaState.DEAD::equals).isPresent();
    if (leaves.isSpare ? isFilled || isDead : leaves.isOutdated && isFilled) {
      replicas.outdate(id); // a transfer would begin by merging its writes into the source
    }
    return !exists(id) || state.stateAt(self, id).isPresent();
  }

  private boolean exists(ReplicaId id) {
    return entry(id).filter(entry -> entry.hasShard(id.shard())).isPresent();
  }

  /** Returns the replicas that no other peer is about to take over. */
  public synchronized List<LocalReplicaAssignment> kept() {
    return leaving.values().stream()
        .filter(leaves ->
            isLate(leaves)
                || holders(leaves.replica.id()).stream()
                    .noneMatch(peer -> peers.allows(PeerUse.WORK, peer)))
        .map(leaves -> leaves.replica)
        .toList();
  }

  private synchronized CatalogState state() {
    return state;
  }

  private List<PeerId> holders(ReplicaId id) {
    return probe.holders(state(), id);
  }

  private synchronized boolean isLate(Leaving leaves) {
    return leaves.attempts > QUICK_ATTEMPTS;
  }

  private synchronized boolean isCurrent(Leaving leaves) {
    return leaves.equals(leaving.get(leaves.replica.id()));
  }

  private synchronized void later(Leaving leaves, Runnable over) {
    leaves.attempts = Math.min(leaves.attempts, QUICK_ATTEMPTS) + 1;
    scheduler.later(isLate(leaves) ? SLOW_POLL : POLL, executor, () -> attempt(leaves, over));
  }

  private void attempt(Leaving leaves, Runnable over) {
    if (!isCurrent(leaves)) {
      return;
    }
    if (peers.isRemoved()) {
      if (isSpare(leaves) && leaves.hasServed) {
        end(leaves, over);
      }
      return;
    }
    if (isSpare(leaves) && mustRetain(leaves)) {
      keepSpare(leaves, over);
      return;
    }
    mayDelete(leaves)
        .whenComplete((may, failure) -> {
          if (failure == null && may && mustRetain(leaves)) {
            keepSpare(leaves, over);
          } else if (failure == null && may) {
            end(leaves, over);
          } else {
            warnIfKept(leaves);
            later(leaves, over);
          }
        });
  }

  private boolean mustRetain(Leaving leaves) {
    return isRetained.test(leaves.replica.id()) && !replicas.isSuperseded(leaves.replica.id());
  }

  private synchronized boolean isSpare(Leaving leaves) {
    return leaves.isSpare;
  }

  private synchronized void keepSpare(Leaving leaves, Runnable over) {
    leaves.isSpare = true;
    leaves.attempts = 0;
    scheduler.later(SLOW_POLL, executor, () -> attempt(leaves, over));
  }

  private synchronized void warnIfKept(Leaving leaves) {
    if (leaves.attempts == QUICK_ATTEMPTS) {
      LOG.warn(
          "Keeping the dropped replica in {}, because no other peer has confirmed that it holds the shard. See 'sampo status'",
          leaves.replica.folder());
    }
  }

  private CompletionStage<Boolean> mayDelete(Leaving leaves) {
    var id = leaves.replica.id();
    if (replicas.isRolledBack(id)) {
      return probe.isHeldByCurrentPeer(id);
    }
    if (replicas.isSuperseded(id)) {
      return CompletableFuture.completedFuture(true);
    }
    if (isSpare(leaves)) {
      return probe.isHeldByCurrentPeer(id);
    }
    // A write that only this replica of a standby has is a failed merge, which may be outdated.
    if (StandbyRules.writerTerm(state(), id.collection()) != 0) {
      return withoutHandOver(leaves);
    }
    var here = replicas.find(id).filter(ReplicaStatus::isOpen);
    if (here.isEmpty() || here.get().state() != ReplicaState.DEAD) {
      // The replica is still opening, may still accept a write, or cannot be opened.
      return isLate(leaves) && replicas.find(id).flatMap(ReplicaStatus::damage).isPresent()
          ? probe.isHeldByCurrentPeer(id)
          : CompletableFuture.completedFuture(false);
    }
    return here.get()
        .log()
        .position()
        .thenCompose(now -> isTooOldToSync(now) ? withoutHandOver(leaves) : handOver(leaves));
  }

  private CompletionStage<Boolean> withoutHandOver(Leaving leaves) {
    if (peers.isUpToDate()) {
      synchronized (this) {
        leaves.isOutdated = true;
      }
    }
    return probe.isHeldByCurrentPeer(leaves.replica.id());
  }

  private boolean isTooOldToSync(ReplicaPosition now) {
    var time = peers.bounded(peers.now());
    long shiftMillis = HlcPhysicalClock.shiftMillis(now.latestHlt(), time.toEpochMilli());
    var last = Instant.ofEpochMilli((now.latestHlt() >> Stamp.COUNTER_BITS) - shiftMillis);
    return last.plus(MAX_IDLE_TIME).isBefore(time);
  }

  /** Completes with true if any in-sync replica has taken all writes of the removed one. */
  private CompletionStage<Boolean> handOver(Leaving leaves) {
    var asked =
        holders(leaves.replica.id()).stream()
            .filter(peer -> !isLate(leaves) || peers.allows(PeerUse.WORK, peer))
            .map(peer ->
                handOver(leaves, peer)
                    .handle((all, failure) -> failure == null && all)
                    .toCompletableFuture())
            .toList();
    return Futures.all(asked)
        .thenCompose(_ ->
            asked.stream().anyMatch(CompletableFuture::join)
                ? probe.isHeldByCurrentPeer(leaves.replica.id())
                : CompletableFuture.completedFuture(false));
  }

  /**
   * Copies a removed replica's writes to peer {@code to}. Sends WAL operations if they are still
   * available, and merges all points otherwise. Completes with true when the copy is finished.
   */
  private CompletionStage<Boolean> handOver(Leaving leaves, PeerId to) {
    var id = leaves.replica.id();
    return client
        .requestCatchUp(to, id, REQUEST_TIMEOUT)
        .thenCompose(all ->
            all
                ? CompletableFuture.completedFuture(true)
                : client.join(to, id, leaves.since, MERGE_TIMEOUT))
        .thenCompose(all -> all ? clean(id, to) : CompletableFuture.completedFuture(false));
  }

  /**
   * Asks peer {@code at} to delete points that belong to other shards, which it may have received
   * from the removed replica. Completes with false if the caller must retry, for example because a
   * resharding is running.
   */
  private CompletionStage<Boolean> clean(ReplicaId id, PeerId at) {
    var entry = entry(id).orElse(null);
    if (entry != null && entry.resharding() != null) {
      return scheduler.pause(RESHARDING_PAUSE).thenApply(_ -> false);
    }
    return entry == null || entry.ring() == 0
        ? CompletableFuture.completedFuture(true)
        : client.clean(at, id, MERGE_TIMEOUT);
  }

  private synchronized Optional<CollectionEntry> entry(ReplicaId id) {
    return state.collection(id.collection());
  }

  private void end(Leaving leaves, Runnable over) {
    synchronized (this) {
      leaving.remove(leaves.replica.id(), leaves);
    }
    over.run();
  }
}
