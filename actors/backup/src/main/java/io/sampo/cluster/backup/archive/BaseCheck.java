package io.sampo.cluster.backup.archive;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreRules;
import io.sampo.cluster.data.feed.ShardLog;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import java.util.Map;
import java.util.Objects;

/**
 * Checks that a backup can be a base: it must have all operations that the chain holds up to a
 * checkpoint.
 */
record BaseCheck(Catalog catalog, ChainWriter.Checkpoint checkpoint) {

  /**
   * Returns true unless points are moving or being restored. A backup would then have a moving
   * point in two shards, or miss it in a shard key that backups leave out.
   */
  static boolean isSettled(CollectionEntry entry) {
    return !entry.movesPoints() && RestoreRules.unfinished(entry).isEmpty();
  }

  /**
   * Throws unless the replicas that a backup has pinned cover the checkpoint, and the shards have
   * not changed since.
   *
   * @param pinned the version vectors of those replicas, by shard id
   */
  void require(Map<Integer, VersionVector> pinned) {
    var before = checkpoint.entry();
    var now = catalog.state().collection(before.uuid()).orElse(before);
    if (!isSettled(now)
        || !now.hasSameReshardingState(before)
        || !Objects.equals(now.restore(), before.restore())) {
      throw retry("the shards changed meanwhile");
    }
    pinned.forEach((id, versionVector) -> {
      var shard = new ShardId(id);
      long incarnation = now.epochsOf(shard).incarnation();
      var log = new ShardLog(shard, incarnation, now.keyOf(shard).orElse(null));
      var archived = checkpoint.cursor().positions().getOrDefault(log, VersionVector.NONE);
      if (incarnation != before.epochsOf(shard).incarnation() || !versionVector.covers(archived)) {
        throw retry("the replica of shard " + shard + " lacks archived writes");
      }
    });
  }

  private static RejectedException retry(String reason) {
    return RejectedException.shardUnavailable(reason);
  }
}
