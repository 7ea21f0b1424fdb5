package io.sampo.cluster.backup.snapshot;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardKeyProperties;
import io.sampo.cluster.data.resharding.ReshardingHashRings;
import io.sampo.shard.codec.ReplicaStateCodec;
import io.sampo.storage.engine.ValidatedShardSnapshot;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.ManifestCodec;
import java.nio.file.Path;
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
   * Returns true if no resharding of the collection has started, advanced or ended in {@code now}.
   * Otherwise points may have left a shard before its files were pinned.
   */
  public static boolean areUnchanged(CollectionEntry entry, CatalogState now) {
    return now.collection(entry.uuid()).stream().allMatch(entry::hasSameReshardingState);
  }

  public static RejectedException changed() {
    return new RejectedException(
        new Rejection.ShardUnavailable(
            "a resharding, restore or recovery changed the shards meanwhile; try again"));
  }

  /**
   * Makes the checks of a restore that depend on a pinned shard's manifest, and returns it. The
   * files were checked when they were written.
   */
  public static Manifest requireRestorable(CollectionEntry entry, ShardId shard, byte[] content) {
    var manifest = ManifestCodec.decodeCopy(Path.of(Manifest.NAME), content);
    var subject = "shard " + shard + " of " + entry.name();
    if (!ValidatedShardSnapshot.matches(manifest, NewVector.of(entry.config().params()))) {
      throw new RejectedException(
          new Rejection.ShardUnavailable(
              subject + " has yet to apply a change of its vectors; try again"));
    }
    if (!ReplicaStateCodec.isValid(manifest.replicaState())) {
      throw new RejectedException(
          new Rejection.Internal("the replica state of " + subject + " is invalid"));
    }
    return manifest;
  }
}
