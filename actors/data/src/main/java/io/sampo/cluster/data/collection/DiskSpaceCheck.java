package io.sampo.cluster.data.collection;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.shard.model.Fitness;
import io.sampo.shard.model.PeerHealth;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import java.util.Collection;
import java.util.List;

/**
 * Checks new shards, indexes and vectors against the peers' disks before they are committed. Like
 * an upsert, they need one replica of each shard on a peer whose disk is not full.
 *
 * @param budget this peer's own disk, which is measured instead of taken from its health
 */
public record DiskSpaceCheck(ClusterMembershipView peers, PeerId self, DiskBudget budget) {

  /** Returns the peers for new shards. Those that are low on space count only if others lack. */
  List<PeerId> candidates(int replicas) {
    var all = peers.placementCandidates();
    var roomy =
        all.stream().filter(peer -> peers.fitness(PeerUse.TAKE, peer) == Fitness.FIT).toList();
    return roomy.size() >= replicas ? roomy : all;
  }

  /** Throws a {@link RejectedException} if all peers of one of the shards are full. */
  void check(Collection<? extends Collection<PeerId>> placement) {
    boolean isSelfFull = !budget.hasRoom(DiskBudget.Use.UPSERT, 1);
    for (var holders : placement) {
      if (!holders.isEmpty()
          && holders.stream().allMatch(peer -> peer.equals(self) ? isSelfFull : isFull(peer))) {
        throw RejectedException.insufficientStorage(
            "the disk of peer %s is full".formatted(holders.iterator().next()));
      }
    }
  }

  /** Throws a {@link RejectedException} if a shard is in sync only on peers that are full. */
  void check(CollectionEntry entry) {
    check(
        entry.shardIds().stream()
            .map(shard -> entry.holders(shard, ReplicaState::isActive).toList())
            .toList());
  }

  private boolean isFull(PeerId peer) {
    return peers.health(peer).disk() == PeerHealth.Disk.FULL;
  }
}
