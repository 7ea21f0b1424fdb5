package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.runtime.Futures;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
        .thenApply(versions -> {
          var found = new HashSet<>(versions.keySet());
          replicas.findOpen(id).ifPresent(_ -> found.add(self));
          return found;
        });
  }

  /**
   * Returns the operations of each in-sync replica on another peer that has this peer's catalog.
   * One with an earlier catalog may have yet to learn that its replica is rolled back.
   */
  public CompletionStage<List<VersionVector>> confirmed(ReplicaId id) {
    return held(id, catalog.get().index());
  }

  /**
   * As {@link #confirmed}, from {@code minIndex} on. A peer with a later catalog never counts,
   * because that may say otherwise, or need this peer's files again.
   */
  public CompletionStage<List<VersionVector>> held(ReplicaId id, long minIndex) {
    return ask(id)
        .thenApply(versions -> {
          long maxIndex = catalog.get().index();
          return holders(id).stream()
              .map(versions::get)
              .filter(
                  found -> found != null && minIndex <= found.index() && found.index() <= maxIndex)
              .map(ReplicaClient.ReplicaVersion::versionVector)
              .toList();
        });
  }

  /** Returns true if no other peer with an in-sync replica is up. */
  public boolean isUnreachable(ReplicaId id) {
    return holders(id).stream().noneMatch(peer -> peers.allows(PeerUse.WORK, peer));
  }

  /** Returns the other peers with an in-sync replica, whether they are up or not. */
  public List<PeerId> holders(ReplicaId id) {
    return catalog
        .get()
        .holders(id, ReplicaState::isActive)
        .filter(peer -> !peer.equals(self))
        .toList();
  }

  /** Returns the version of each in-sync replica on another peer that responds. */
  private CompletionStage<Map<PeerId, ReplicaClient.ReplicaVersion>> ask(ReplicaId id) {
    var versions = new ConcurrentHashMap<PeerId, ReplicaClient.ReplicaVersion>();
    var asked =
        holders(id).stream()
            .filter(peer -> peers.allows(PeerUse.WORK, peer))
            .map(peer ->
                client
                    .version(peer, id, TIMEOUT)
                    .thenAccept(version -> versions.put(peer, version))
                    .exceptionally(_ -> null));
    return Futures.all(asked).thenApply(_ -> versions);
  }
}
