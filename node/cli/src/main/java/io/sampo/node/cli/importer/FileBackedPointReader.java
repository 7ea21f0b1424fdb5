package io.sampo.node.cli.importer;

import io.sampo.cluster.control.ring.HashRing;
import io.sampo.node.cli.admin.AdminException.Kind;
import io.sampo.node.cli.importer.ImportException.Side;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Reads the points of one shard key from a snapshot or storage folder, combining all of the key's
 * shards that are stored there.
 */
final class FileBackedPointReader implements SourcePointReader {
  private static final int IDS_PER_SHARD = 1024;

  private final Map<Integer, FileBackedShard> shards;
  private final HashRing ring;

  FileBackedPointReader(Map<Integer, FileBackedShard> shards) {
    this.shards = shards;
    this.ring = new HashRing(shards.keySet().stream().map(ShardId::new).toList());
  }

  @Override
  public IdPage ids(@Nullable PointId first) {
    var ids = new TreeSet<PointId>();
    var pageEnds = new TreeSet<PointId>();
    try {
      for (var shard : shards.values()) {
        var page = shard.ids(first, IDS_PER_SHARD);
        ids.addAll(page);
        if (page.size() == IDS_PER_SHARD) {
          pageEnds.add(page.getLast());
        }
      }
    } catch (BadSnapshotException | RejectedException | StorageException e) {
      throw FileImportSource.unreadable(e);
    }
    var next = pageEnds.pollFirst();
    return new IdPage(List.copyOf(next == null ? ids : ids.headSet(next)), next);
  }

  @Override
  public List<RawJsonPoint> fetch(List<PointId> ids, int maxBytes) {
    var wanted = new TreeSet<>(ids);
    var points = new TreeMap<PointId, RawJsonPoint>();
    var bytes = new AtomicLong();
    for (var shard : shards.entrySet()) {
      try {
        shard
            .getValue()
            .read(
                wanted,
                point -> {
                  var json = PointJsonCodec.of(point);
                  // Resharding can leave a stale copy in the shard that owned the point before.
                  points.merge(
                      point.id(),
                      json,
                      (other, own) ->
                          ring.owner(point.id()).value() == shard.getKey() ? own : other);
                  return bytes.addAndGet(json.sizeBytes()) <= maxBytes;
                });
      } catch (BadSnapshotException | RejectedException | StorageException e) {
        throw FileImportSource.unreadable(e);
      }
      if (bytes.get() > maxBytes) {
        throw new ImportException(Side.SOURCE, Kind.TOO_LARGE, "The points are too large");
      }
    }
    return List.copyOf(points.values());
  }
}
