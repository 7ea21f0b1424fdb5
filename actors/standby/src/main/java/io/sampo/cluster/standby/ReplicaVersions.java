package io.sampo.cluster.standby;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.replication.ReplicaClient.ReplicaVersion;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.UUID;
import java.util.stream.Gatherers;

/** Asks a collection's replicas which operations they have. Methods block. */
record ReplicaVersions(Site site) {
  static final int MAX_CONCURRENT_SHARDS = 16;

  /**
   * How long replicas may take to become level. It is longer than anti-entropy needs to deliver a
   * write whose leader has failed.
   */
  private static final Duration LEVEL_TIMEOUT = Duration.ofSeconds(15);

  private static final Duration POLL = Duration.ofMillis(20);

  /**
   * Returns a replica's version vector and latest stamp, after its peer has applied this peer's
   * catalog.
   */
  ReplicaVersion of(ReplicaId id, PeerId peer) {
    var verifier = site.commitVerifier();
    return site.await(
        peer.equals(site.self())
            ? verifier.version(
                verifier
                    .replicas()
                    .find(id)
                    .orElseThrow(() ->
                        RejectedException.shardUnavailable(
                            "the replica of shard " + id.shard() + " is not open"))
                    .log())
            : verifier.client().fence(peer, id, site.state().index(), LEVEL_TIMEOUT));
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

  /**
   * Waits until the replicas of a collection that has become read-only are level, and fails unless
   * all are Active. After that, no replica has a write that could appear later.
   */
  void awaitQuiet(UUID collection) {
    var entry = site.entry(collection);
    checkSettled(entry);
    awaitLevel(entry);
    checkSettled(site.entry(collection));
  }

  /**
   * Fails if points are moving or being restored, or if a replica is not Active on a live peer.
   * Such a replica may have writes that the others lack.
   */
  void checkSettled(CollectionEntry entry) {
    if (entry.resharding() != null || entry.movesPoints() || entry.runningRestore().isPresent()) {
      throw RejectedException.badRequest(
          "collection `%s` is being resharded or restored".formatted(entry.name()));
    }
    for (var shard : entry.shardIds()) {
      entry
          .replicas(shard)
          .forEach((peer, state) -> {
            boolean isActive =
                state == ReplicaState.ACTIVE
                    && site.membership().allows(PeerUse.WORK, new PeerId(peer));
            if (!isActive && state != ReplicaState.LISTENER) {
              throw RejectedException.badRequest(
                  ("the replica of shard %s of collection `%s` on peer %s is not active, and may have writes that the"
                          + " others lack. Let it recover, or drop it")
                      .formatted(shard, entry.name(), peer));
            }
          });
    }
  }

  private long awaitLevel(CollectionEntry entry, ShardId shard) {
    var id = entry.replica(shard);
    var set = site.commitVerifier().sets().of(id);
    var peers =
        set.states().keySet().stream()
            .filter(set::isInSync)
            .filter(peer -> site.membership().allows(PeerUse.CALL, peer))
            .toList();
    if (peers.isEmpty() && entry.hasActive(shard)) {
      throw RejectedException.shardUnavailable(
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
          throw RejectedException.shardUnavailable(
              "the replicas of shard %s of collection `%s` differ".formatted(shard, entry.name()));
        }
        site.pause(POLL);
      }
    }
    return versions.stream().mapToLong(ReplicaVersion::latestHlt).max().orElse(0);
  }
}
