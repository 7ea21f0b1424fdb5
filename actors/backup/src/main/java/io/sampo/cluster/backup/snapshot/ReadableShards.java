package io.sampo.cluster.backup.snapshot;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardKeyProperties;
import io.sampo.cluster.data.resharding.ReshardingHashRings;
import io.sampo.shard.codec.ReplicaStateCodec;
import io.sampo.storage.engine.ShardSnapshotValidator;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.NewVector;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The shards that a snapshot or backup takes: those that serve reads. During a resharding they hold
 * every point, and may also store copies of points that other shards own.
 */
public final class ReadableShards {
  private ReadableShards() {}

  static List<ShardId> of(CollectionEntry entry) {
    var rings = ReshardingHashRings.of(entry);
    var unfilled =
        entry.keys().stream()
            .filter(key -> ShardKeyProperties.awaitsPoints(entry, key))
            .flatMap(key -> key.shardIds().stream())
            .collect(Collectors.toSet());
    return entry.shardIds().stream()
        .filter(shard -> !unfilled.contains(shard))
        .filter(shard ->
            rings.stream()
                .allMatch(both -> !both.concerns(shard) || both.readers().contains(shard)))
        .toList();
  }

  /**
   * Makes the checks of a restore that depend on a pinned shard's manifest. The files were checked
   * when they were written.
   */
  static void requireRestorable(ReplicaFilePinner.PinnedShard pinned) {
    var entry = pinned.entry();
    var manifest = pinned.manifest();
    var subject = "shard " + pinned.shard() + " of " + entry.name();
    if (!ShardSnapshotValidator.matches(manifest, NewVector.of(entry.config().params()))) {
      throw RejectedException.shardUnavailable(
          subject + " has yet to apply a change of its vectors; try again");
    }
    if (!ReplicaStateCodec.isValid(manifest.replicaState())) {
      throw RejectedException.internal("the replica state of " + subject + " is invalid");
    }
  }
}
