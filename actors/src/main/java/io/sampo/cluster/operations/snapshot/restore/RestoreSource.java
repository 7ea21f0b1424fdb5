package io.sampo.cluster.operations.snapshot.restore;

import io.sampo.shard.model.ReplicaId;
import java.nio.file.Path;

/**
 * The validated shards that a restore reads, by their ids in the snapshot or backup. Methods block.
 */
public interface RestoreSource {
  /** Returns a folder on this peer with the shard's files. */
  Path folder(RestorePlan plan, int shard);

  /**
   * Gives the shard's files to all replicas of {@code target}. Returns false, with its points
   * unchanged, if that is not possible now.
   */
  boolean install(RestorePlan plan, int shard, ReplicaId target);
}
