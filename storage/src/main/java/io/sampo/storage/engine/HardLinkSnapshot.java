package io.sampo.storage.engine;

import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.ManifestCodec;
import io.sampo.storage.segment.SegmentFiles;
import io.sampo.storage.shard.ShardSnapshotFiles;
import java.nio.file.Path;
import java.util.TreeMap;

/** Creates a hard-linked, point-in-time copy of a shard, unaffected by flushes and merges. */
final class HardLinkSnapshot {
  private HardLinkSnapshot() {}

  /** Hard-links the manifest's files into {@code into} and writes the manifest there. */
  static ShardSnapshotFiles link(Path shard, Manifest manifest, Path into) {
    var lengths = new TreeMap<String, Long>();
    for (var segment : manifest.allSegments()) {
      var from = SegmentFiles.folder(shard, segment.number());
      var to = SegmentFiles.folder(into, segment.number());
      LocalDisk.INSTANCE.createFolder(to);
      segment
          .files()
          .extents()
          .forEach(
              (name, extent) -> {
                ImmutableFileOperations.link(from.resolve(name), to.resolve(name));
                lengths.put(to.getFileName() + "/" + name, extent.lengthBytes());
              });
    }
    var bytes = ManifestCodec.encode(manifest);
    LocalDisk.INSTANCE.replace(into.resolve(Manifest.NAME), bytes);
    lengths.put(Manifest.NAME, (long) bytes.length);
    return new ShardSnapshotFiles(into, lengths);
  }
}
