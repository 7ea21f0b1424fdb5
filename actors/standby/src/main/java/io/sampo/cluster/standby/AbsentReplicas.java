package io.sampo.cluster.standby;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.incarnation.RestoreIncarnation;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps the standby's absent replicas, which are out of sync or on a peer that is down, from
 * undoing a comparison. Such a replica may be the only one that has logged a failed merge. On its
 * return, it would hand that merge to the others, after their points have been compared. Methods
 * block.
 */
record AbsentReplicas(Site site, UUID collection) {
  /**
   * Starts a new incarnation of each shard that has an absent replica, so that this replica's data
   * are discarded, and it is copied from the others.
   *
   * @return those shards
   */
  Set<ShardId> exclude() {
    var entry = site.entry(collection);
    var shards =
        entry.shardIds().stream()
            .filter(shard -> findAbsent(entry, shard).findAny().isPresent())
            .collect(Collectors.toSet());
    if (!shards.isEmpty()) {
      // This fails if a shard has no live in-sync replica. Its absent ones may then be its last
      // copies, and must not be discarded.
      new ReplicaVersions(site).awaitLevel(entry);
    }
    var incarnations =
        new RestoreIncarnation(site.self(), site.catalog(), site.metadata(), site.routes());
    shards.forEach(shard -> site.await(incarnations.begin(entry.replica(shard))));
    return shards;
  }

  /**
   * Fails if an absent replica's data could still be merged, because it became absent after {@link
   * #exclude} had looked.
   *
   * @param renewed the result of {@link #exclude}
   */
  void checkExcluded(Set<ShardId> renewed) {
    var entry = site.entry(collection);
    for (var shard : entry.shardIds()) {
      var carriedOver = entry.epochsOf(shard).inherited();
      if (findAbsent(entry, shard)
          .anyMatch(peer -> !renewed.contains(shard) || carriedOver.containsKey(peer.value()))) {
        throw RejectedException.shardUnavailable(
            "a replica of shard %s of collection `%s` has just failed"
                .formatted(shard, entry.name()));
      }
    }
  }

  /**
   * Returns the peers of a shard's absent replicas. Listeners and initializing replicas are left
   * out, because they lead no writes, and so cannot be alone in having one.
   */
  private Stream<PeerId> findAbsent(CollectionEntry entry, ShardId shard) {
    var set = site.commitVerifier().sets().of(entry.replica(shard));
    return set.states().entrySet().stream()
        .filter(replica ->
            replica.getValue() != ReplicaState.LISTENER
                && replica.getValue() != ReplicaState.INITIALIZING)
        .map(Map.Entry::getKey)
        .filter(peer -> !set.isInSync(peer) || !site.membership().allows(PeerUse.WORK, peer));
  }
}
