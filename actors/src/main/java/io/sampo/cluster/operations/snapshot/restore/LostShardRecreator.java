package io.sampo.cluster.operations.snapshot.restore;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.wire.PeerProtocolVersions;
import io.sampo.shard.actor.ReplicaHandle;
import io.sampo.shard.actor.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates an Active replica on this peer for a shard that has no usable replica left, so that a
 * snapshot can be restored into it. Methods block.
 *
 * @param opensShards false in recovery mode, where a closed replica does not imply damage
 */
public record LostShardRecreator(
    PeerId self,
    Catalog catalog,
    MetadataCommandClient gateway,
    ReplicaRegistry replicas,
    ClusterMembershipView peers,
    boolean opensShards) {
  private static final Logger LOG = LoggerFactory.getLogger(LostShardRecreator.class);
  private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration OPEN_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(10);

  /**
   * Recreates the shard if it has no usable replica, and then waits for its Dead replicas on live
   * peers to recover. The shard starts empty, in a new incarnation. If some peer does not support
   * those, Dead replicas resend their old writes during recovery, so the snapshot must be restored
   * afterwards to overwrite them.
   *
   * @param setAside the peers whose in-sync replicas are unusable and may be given up
   */
  void revive(CollectionEntry entry, ShardId shard, List<PeerId> setAside) {
    if (!isLost(entry, shard, setAside)) {
      return;
    }
    LOG.warn(
        "Shard {} of collection {} has no usable replica; recreating it on this peer",
        shard,
        entry.name());
    var id = entry.replica(shard);
    var renewal =
        gateway.allPeersSupport(PeerProtocolVersions.RELEASE_0_3)
            ? new CatalogCommand.ReviveShard.Renewal.Recreate(setAside)
            : null;
    commit(new CatalogCommand.ReviveShard(entry.uuid(), shard, self, renewal));
    RestoreWait.until(
        id, "its new replica does not open", OPEN_TIMEOUT, () -> is(id, ReplicaHandle::isOpen));
    commit(
        new CatalogCommand.SetReplicaStates(
            entry.uuid(), List.of(shard), self, ReplicaState.PARTIAL, ReplicaState.ACTIVE));
    RestoreWait.until(
        id, "its new replica does not serve", OPEN_TIMEOUT, () -> is(id, ReplicaHandle::leads));
    RestoreWait.until(
        id,
        "its Dead replicas are not back yet",
        RECOVERY_TIMEOUT,
        () -> areLiveReplicasRecovered(id));
  }

  private boolean isLost(CollectionEntry entry, ShardId shard, List<PeerId> setAside) {
    boolean isHere =
        entry
                .stateAt(self, shard)
                .filter(state -> state.mayLeadWrites() || state == ReplicaState.INITIALIZING)
                .isPresent()
            && !is(entry.replica(shard), replica -> replica.damage().isPresent());
    return opensShards && !isHere && !entry.hasInSyncReplicaElsewhere(self, shard, setAside);
  }

  private boolean is(ReplicaId id, Predicate<ReplicaHandle> what) {
    return replicas.find(id).filter(what).isPresent();
  }

  private boolean areLiveReplicasRecovered(ReplicaId id) {
    return catalog.state().collection(id.collection()).stream()
        .flatMap(
            entry ->
                peers.alive().stream().flatMap(peer -> entry.stateAt(peer, id.shard()).stream()))
        .allMatch(ReplicaState::isHealthy);
  }

  private void commit(CatalogCommand command) {
    gateway.execute(command, COMMIT_TIMEOUT).toCompletableFuture().join();
  }
}
