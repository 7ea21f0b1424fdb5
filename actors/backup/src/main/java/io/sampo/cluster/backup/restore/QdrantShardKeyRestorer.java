package io.sampo.cluster.backup.restore;

import io.sampo.cluster.backup.snapshot.SnapshotHeader.Content;
import io.sampo.cluster.control.ring.HashRing;
import io.sampo.cluster.data.points.RestoredPointWriter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.qdrant.QdrantShard;
import io.sampo.storage.qdrant.QdrantShardPointReader;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The shards of a Qdrant snapshot that share a hash ring. Sampo and Qdrant build the same ring from
 * the same shard ids, but a restore may assign new ids to the shards of a shard key. The target
 * shard is therefore computed for every point. Methods block.
 */
final class QdrantShardKeyRestorer {
  private final List<ShardId> ids;
  private final HashRing ring;
  private final Map<ShardId, QdrantShard> present = new LinkedHashMap<>();

  /**
   * Creates a restorer for the shards that share one hash ring.
   *
   * @param ids all shards of the ring
   * @param available the collection's shards that are to be restored, by id
   */
  QdrantShardKeyRestorer(List<Integer> ids, Map<Integer, QdrantShard> available) {
    this.ids = ids.stream().map(ShardId::new).toList();
    this.ring = new HashRing(this.ids);
    for (var id : this.ids) {
      Optional.ofNullable(available.get(id.value())).ifPresent(shard -> present.put(id, shard));
    }
  }

  /** Decodes every point, and rejects one that belongs to a shard that is not being restored. */
  void validate() throws BadSnapshotException {
    for (var shard : present.entrySet()) {
      try (var points = shard.getValue().open()) {
        var cursor = points.from(null);
        for (var point = cursor.next(); point != null; point = cursor.next()) {
          var owner = ring.owner(point.id());
          if (!present.containsKey(owner)) {
            throw new BadSnapshotException(
                ("its point %s belongs to shard %s, not to shard %s. Restore it with the sharding"
                        + " that it had in Qdrant, or use `sampo import`")
                    .formatted(point.id(), owner, shard.getKey()));
          }
        }
      }
    }
  }

  /** Returns true if this is the first of the shards that are to be restored. */
  boolean startsWith(int shard) {
    return present.keySet().iterator().next().value() == shard;
  }

  /** Replaces the points of the target's shards, and returns how many were written. */
  long write(RestoreTarget target, Content content) throws BadSnapshotException {
    var entry = target.entry();
    var writer = target.writer();
    var targets = ids.stream().map(id -> RestorePlan.target(entry, content, id.value())).toList();
    var sources = new LinkedHashMap<ShardId, QdrantShardPointReader>();
    try {
      for (var shard : present.entrySet()) {
        sources.put(shard.getKey(), shard.getValue().open());
      }
      // Delete the points that the snapshot lacks. This runs before the upserts, when a new
      // collection is still empty and has nothing to scan. The points of absent shards are left to
      // the snapshots of other peers.
      for (var shard : targets.equals(ids) ? present.keySet() : targets) {
        if (!target.keeps(shard)) {
          target.begin(shard);
          writer.retain(
              entry,
              shard,
              id ->
                  !present.containsKey(ring.owner(id))
                      || sources.values().stream().anyMatch(in -> has(in, id)));
        }
      }
      return upsert(sources, writer.upserts(entry, targets, target::keeps));
    } finally {
      sources.values().forEach(QdrantShardPointReader::close);
    }
  }

  private long upsert(
      Map<ShardId, QdrantShardPointReader> sources, RestoredPointWriter.Upserts upserts)
      throws BadSnapshotException {
    for (var source : sources.values()) {
      var cursor = source.from(null);
      for (var point = cursor.next(); point != null; point = cursor.next()) {
        // If a point is in several shards, use the copy in the shard that owns it. The others are
        // stale copies left by resharding.
        var owner = sources.getOrDefault(ring.owner(point.id()), source);
        if (owner.equals(source) || !owner.contains(point.id())) {
          upserts.add(point);
        }
      }
    }
    return upserts.finish();
  }

  private static boolean has(QdrantShardPointReader points, PointId id) {
    try {
      return points.contains(id);
    } catch (BadSnapshotException e) {
      throw StagedSnapshots.broken(e);
    }
  }
}
