package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.runtime.Futures;
import io.sampo.shard.handle.ReplicaStatus;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Asks a shard's in-sync replicas whether they exist. Heartbeats cannot tell that: they outlast a
 * peer by seconds, and say nothing about its files. Thread-safe; no stage fails.
 */
public record InSyncReplicaProbe(
    Supplier<CatalogState> catalog,
    ReplicaRegistry replicas,
    ReplicaClient client,
    ClusterMembershipView peers,
    PeerId self) {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** Returns the peers, including this one, whose in-sync replica is open and responds. */
  public CompletionStage<Set<PeerId>> responding(ReplicaId id) {
    return ask(id)
        .thenApply(indexes -> {
          var found = new HashSet<>(indexes.keySet());
          replicas.find(id).filter(ReplicaStatus::isOpen).ifPresent(_ -> found.add(self));
          return found;
        });
  }

  /**
   * Returns true if another peer confirms that it holds the shard in sync. One with a later catalog
   * does not count, because that catalog may say otherwise, or need this peer's files again.
   */
  CompletionStage<Boolean> isHeldElsewhere(ReplicaId id) {
    return isHeldSince(id, 0);
  }

  /**
   * As {@link #isHeldElsewhere}, but a peer with an earlier catalog does not count either. It may
   * have yet to learn that its replica is rolled back.
   */
  CompletionStage<Boolean> isHeldByCurrentPeer(ReplicaId id) {
    return isHeldSince(id, catalog.get().index());
  }

  private CompletionStage<Boolean> isHeldSince(ReplicaId id, long minIndex) {
    return ask(id)
        .thenApply(indexes -> {
          var state = catalog.get();
          return holders(state, id).stream()
              .map(peer -> indexes.getOrDefault(peer, Long.MAX_VALUE))
              .anyMatch(index -> minIndex <= index && index <= state.index());
        });
  }

  /**
   * Returns true if the files of a local replica that cannot serve may be deleted: a transfer will
   * replace them from a confirmed copy, or the user has replaced their data.
   */
  public CompletionStage<Boolean> isReplaceable(ReplicaId id) {
    var entry = catalog.get().collection(id.collection());
    if (entry.filter(found -> found.isFilled(id.shard(), self)).isPresent()) {
      return isHeldElsewhere(id);
    }
    return CompletableFuture.completedFuture(
        replicas.isSuperseded(id) || entry.filter(InSyncReplicaProbe::isRefilled).isPresent());
  }

  private static boolean isRefilled(CollectionEntry entry) {
    return entry.runningRestore().isPresent() || entry.resharding() != null;
  }

  /** Returns the other peers with an in-sync replica, whether they are up or not. */
  List<PeerId> holders(CatalogState state, ReplicaId id) {
    return state.collection(id.collection()).stream()
        .flatMap(entry -> entry.holders(id.shard(), ReplicaState::isActive))
        .filter(peer -> !peer.equals(self))
        .toList();
  }

  /** Returns the catalog index of each other peer whose in-sync replica responds. */
  private CompletionStage<Map<PeerId, Long>> ask(ReplicaId id) {
    var indexes = new ConcurrentHashMap<PeerId, Long>();
    var asked =
        holders(catalog.get(), id).stream()
            .filter(peer -> peers.allows(PeerUse.WORK, peer))
            .map(peer ->
                client
                    .version(peer, id, TIMEOUT)
                    .thenAccept(version -> indexes.put(peer, version.index()))
                    .exceptionally(_ -> null));
    return Futures.all(asked).thenApply(_ -> indexes);
  }
}
