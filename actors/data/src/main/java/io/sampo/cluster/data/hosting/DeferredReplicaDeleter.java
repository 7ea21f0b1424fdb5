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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the deletion of a moved or dropped local replica until another replica has all its
 * operations, because it may hold the only copy of a write. Meanwhile the replica stays open in the
 * Dead state and accepts no writes. This also covers replicas that were removed while the process
 * was down. A replica of an earlier incarnation of its shard, or of a standby, is deleted at once.
 * Thread-safe.
 */
public final class DeferredReplicaDeleter {
  private static final Logger LOG = LoggerFactory.getLogger(DeferredReplicaDeleter.class);

  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration MERGE_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL = Duration.ofMillis(50);
  private static final Duration RESHARDING_PAUSE = Duration.ofMillis(300);

  /**
   * If a removed replica's last write is older than this, its data is deleted without being copied
   * to another replica. Tombstones expire after ten minutes, so copying older data could resurrect
   * deleted points.
   */
  private static final Duration MAX_IDLE_TIME = Duration.ofMinutes(8);

  /**
   * Maximum attempts to sync a removed replica to a peer, about a minute in total. After that, the
   * replica is deleted anyway.
   */
  private static final int MAX_ATTEMPTS = 1200;

  private final ReplicaRegistry replicas;
  private final ReplicaClient client;
  private final ClusterMembershipView peers;
  private final PeerId self;
  private final Scheduler scheduler;
  private final Executor executor;
  private final Map<ReplicaId, Leaving> leaving = new HashMap<>();

  private CatalogState state = CatalogState.EMPTY;

  /**
   * A removed replica that stays open until another replica has all its operations.
   *
   * @param since the catalog index at which it was removed
   */
  private record Leaving(LocalReplicaAssignment replica, long since) {}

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
    leaving.keySet().removeIf(id -> now.stateAt(self, id).isPresent() || complete(id).isEmpty());
    for (var gone : unassigned) {
      var id = gone.id();
      // A write that only this replica of a standby has is a failed merge, which may be outdated.
      boolean follows = StandbyRules.writerTerm(now, id.collection()) != 0;
      if (!complete(id).isEmpty() && !peers.isRemoved() && !follows) {

        var dead =
            new LocalReplicaAssignment(id, gone.folder(), gone.config(), ReplicaState.DEAD, false);
        leaving.put(id, new Leaving(dead, now.index()));
        later(id, 1, over);
      }
    }

    return leaving.values().stream().map(Leaving::replica).toList();
  }

  /** Returns the other peers with an Active replica; empty if the shard was deleted. */
  private synchronized List<PeerId> complete(ReplicaId id) {
    return entry(id).stream()
        .map(CollectionEntry::shards)
        .flatMap(shards -> shards.getOrDefault(id.shard().value(), Map.of()).entrySet().stream())
        .filter(replica -> replica.getValue().isActive() && replica.getKey() != self.value())
        .map(replica -> new PeerId(replica.getKey()))
        .toList();
  }

  private synchronized @Nullable Leaving leaving(ReplicaId id) {
    return leaving.get(id);
  }

  private void later(ReplicaId id, int attempt, Runnable over) {
    scheduler.later(POLL, executor, () -> attemptDrain(id, attempt, over));
  }

  private void attemptDrain(ReplicaId id, int attempt, Runnable over) {
    var leaves = leaving(id);
    if (leaves == null) {
      return;
    }
    if (replicas.isSuperseded(id)) {
      end(id, over);
      return;
    }
    var here = replicas.find(id).filter(ReplicaStatus::isOpen);
    if (attempt == MAX_ATTEMPTS) {
      LOG.warn(
          "Removing the local replica of shard {} of collection {}, although no other peer confirmed that it has all of its writes",
          id.shard(),
          entry(id).map(CollectionEntry::name).orElse("(deleted)"));
      end(id, over);
      return;
    }
    if (here.isEmpty() || here.get().state() != ReplicaState.DEAD) {
      // Wait: the replica is still opening, or may still accept a write.
      later(id, attempt + 1, over);
      return;
    }
    here.get()
        .log()
        .position()
        .whenComplete((now, failure) -> {
          if (failure != null) {
            later(id, attempt + 1, over);
          } else if (isTooOldToSync(now)) {
            end(id, over);
          } else {
            handOver(leaves, attempt, over);
          }
        });
  }

  private boolean isTooOldToSync(ReplicaPosition now) {
    var time = peers.bounded(peers.now());
    long shiftMillis = HlcPhysicalClock.shiftMillis(now.latestHlt(), time.toEpochMilli());
    var last = Instant.ofEpochMilli((now.latestHlt() >> Stamp.COUNTER_BITS) - shiftMillis);
    return last.plus(MAX_IDLE_TIME).isBefore(time);
  }

  private void handOver(Leaving leaves, int attempt, Runnable over) {
    var id = leaves.replica().id();
    var asked =
        complete(id).stream()
            .map(peer ->
                handOver(leaves, peer)
                    .handle((all, failure) -> failure == null && all)
                    .toCompletableFuture())
            .toList();
    Futures.all(asked)
        .thenRun(() -> {
          if (asked.stream().anyMatch(CompletableFuture::join)) {
            end(id, over);
          } else {
            later(id, attempt + 1, over);
          }
        });
  }

  /**
   * Copies a removed replica's writes to peer {@code to}. Sends WAL operations if they are still
   * available, and merges all points otherwise. Completes with true when the copy is finished.
   */
  private CompletionStage<Boolean> handOver(Leaving leaves, PeerId to) {
    var id = leaves.replica().id();
    return client
        .requestCatchUp(to, id, REQUEST_TIMEOUT)
        .thenCompose(all ->
            all
                ? CompletableFuture.completedFuture(true)
                : client.join(to, id, leaves.since(), MERGE_TIMEOUT))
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

  private void end(ReplicaId id, Runnable over) {
    synchronized (this) {
      leaving.remove(id);
    }
    over.run();
  }
}
