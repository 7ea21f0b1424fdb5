package io.sampo.cluster.standby;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.replication.ReplicaClient.ReplicaVersion;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.UUID;
import java.util.stream.Gatherers;

/** Asks a collection's replicas which operations they have. Methods block. */
record ReplicaVersions(Site site) {
  static final int MAX_CONCURRENT_SHARDS = 16;

  /** Longer than anti-entropy needs to deliver a write whose leader has failed. */
  private static final Duration LEVEL_TIMEOUT = Duration.ofSeconds(15);

  private static final Duration POLL = Duration.ofMillis(20);

  /** Returns the version of a replica whose peer has applied this peer's metadata. */
  ReplicaVersion of(ReplicaId id, PeerId peer) {
    var replicas = site.replicas();
    return StandbyWaits.await(
        peer.equals(site.self())
            ? replicas.version(
                replicas
                    .replicas()
                    .find(id)
                    .orElseThrow(() ->
                        StandbyErrors.unavailable(
                            "the replica of shard " + id.shard() + " is not open"))
                    .log())
            : replicas.client().fence(peer, id, site.state().index(), LEVEL_TIMEOUT));
  }

  /**
   * Waits until each live in-sync replica has what any of them has now.
   *
   * @return the latest stamp among them
   */
  long awaitLevel(CollectionEntry entry) {
    return entry.shardIds().stream()
        .gather(Gatherers.mapConcurrent(MAX_CONCURRENT_SHARDS, shard -> awaitLevel(entry, shard)))
        .reduce(0L, Math::max);
  }

  /** Waits until no write to a collection that has become read-only can surface any more. */
  void awaitQuiet(UUID collection) {
    var entry = site.entry(collection);
    checkSettled(entry);
    awaitLevel(entry);
    checkSettled(site.entry(collection));
  }

  /**
   * Fails if a replica that is out of reach may have writes of its own, or if points are moving.
   */
  void checkSettled(CollectionEntry entry) {
    if (entry.resharding() != null || entry.movesPoints() || entry.runningRestore().isPresent()) {
      throw StandbyErrors.rejected(
          "collection `%s` is being resharded or restored".formatted(entry.name()));
    }
    entry
        .shards()
        .forEach((shard, replicas) ->
            replicas.forEach((peer, state) -> {
              if (state != ReplicaState.LISTENER
                  && !(state == ReplicaState.ACTIVE
                      && site.peers().allows(PeerUse.WORK, new PeerId(peer)))) {
                throw StandbyErrors.rejected(
                    ("the replica of shard %s of collection `%s` on peer %s is not active, and may have writes that the"
                            + " others lack. Let it recover, or drop it")
                        .formatted(shard, entry.name(), peer));
              }
            }));
  }

  private long awaitLevel(CollectionEntry entry, ShardId shard) {
    var id = entry.replica(shard);
    var set = site.replicas().sets().of(id);
    var peers =
        set.states().keySet().stream()
            .filter(set::isInSync)
            .filter(peer -> site.peers().allows(PeerUse.CALL, peer))
            .toList();
    if (peers.isEmpty() && entry.hasActive(shard)) {
      throw StandbyErrors.unavailable(
          "shard %s of collection `%s` has no live replica".formatted(shard, entry.name()));
    }
    var versions = peers.stream().map(peer -> of(id, peer)).toList();
    var all =
        versions.stream()
            .map(ReplicaVersion::versionVector)
            .reduce(VersionVector.NONE, VersionVector::with);
    long startNanos = site.scheduler().nanoTime();
    for (int i = 0; i < peers.size(); i++) {
      for (var version = versions.get(i);
          !version.versionVector().covers(all);
          version = of(id, peers.get(i))) {
        if (site.elapsedSince(startNanos).compareTo(LEVEL_TIMEOUT) > 0) {
          throw StandbyErrors.unavailable(
              "the replicas of shard %s of collection `%s` differ".formatted(shard, entry.name()));
        }
        StandbyWaits.pause(site.scheduler(), POLL);
      }
    }
    return versions.stream().mapToLong(ReplicaVersion::latestHlt).max().orElse(0);
  }
}
