package io.sampo.cluster.backup.archive;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreRules;
import io.sampo.cluster.data.feed.ShardLog;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import java.util.Map;
import java.util.Objects;

/** Accepts a backup as a base if it has all that the chain holds up to a checkpoint. */
record BaseCheck(Catalog catalog, ChainWriter.Checkpoint checkpoint) {

  /**
   * Returns true unless points are moving or being restored. A moving point is in two shards, or in
   * a key that a backup leaves out.
   */
  static boolean isSettled(CollectionEntry entry) {
    return !entry.movesPoints() && RestoreRules.unfinished(entry).isEmpty();
  }

  /** Throws unless the pinned shards, given by id, continue from the checkpoint. */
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
    return new RejectedException(new Rejection.ShardUnavailable(reason));
  }
}
