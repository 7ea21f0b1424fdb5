package io.sampo.cluster.standby;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.incarnation.RestoreIncarnation;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps the standby's own absent replicas from undoing a comparison. Such a replica may be the only
 * one that has logged a failed merge, and would hand it to the others when it returns. Methods
 * block.
 */
record AbsentReplicas(Site site, UUID collection) {
  /**
   * Starts a new incarnation of each shard that has an absent replica, which is then rebuilt.
   *
   * @return those shards
   */
  Set<ShardId> exclude() {
    var entry = site.entry(collection);
    var shards =
        entry.shardIds().stream()
            .filter(shard -> absent(entry, shard).findAny().isPresent())
            .collect(Collectors.toSet());
    if (!shards.isEmpty()) {
      // Fails if a shard has no live replica, whose stale ones may be its last copies.
      new ReplicaVersions(site).awaitLevel(entry);
    }
    var incarnations =
        new RestoreIncarnation(site.self(), site.catalog(), site.metadata(), site.routes());
    shards.forEach(shard -> StandbyWaits.await(incarnations.begin(entry.replica(shard))));
    return shards;
  }

  /** Fails if a replica is absent that {@link #exclude} has not outdated. */
  void checkExcluded(Set<ShardId> renewed) {
    var entry = site.entry(collection);
    for (var shard : entry.shardIds()) {
      var carriedOver = entry.epochsOf(shard).inherited();
      if (absent(entry, shard)
          .anyMatch(peer -> !renewed.contains(shard) || carriedOver.containsKey(peer.value()))) {
        throw StandbyErrors.unavailable(
            "a replica of shard %s of collection `%s` has just failed"
                .formatted(shard, entry.name()));
      }
    }
  }

  /** Omits the replicas that cannot have led a write. */
  private Stream<PeerId> absent(CollectionEntry entry, ShardId shard) {
    var set = site.replicas().sets().of(entry.replica(shard));
    return set.states().entrySet().stream()
        .filter(replica ->
            replica.getValue() != ReplicaState.LISTENER
                && replica.getValue() != ReplicaState.INITIALIZING)
        .map(Map.Entry::getKey)
        .filter(peer -> !set.isInSync(peer) || !site.peers().allows(PeerUse.WORK, peer));
  }
}
