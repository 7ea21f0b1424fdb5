package io.sampo.storage.segment;

import io.sampo.storage.io.Extent;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.ReceivedFile;
import io.sampo.storage.io.WholeFiles;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;

/**
 * A file of a frozen shard.
 *
 * @param path below the shard's folder, with {@code /} between names
 * @param key made of its checksums and those of the points of its segment: files of two shards that
 *     have one key are equal
 * @param settled whether nothing is ever written behind its extent
 */
public record ShardFile(String path, String key, Extent extent, boolean settled) {
  /** The file beside them that tells what they are. */
  public static final String MANIFEST = Manifest.NAME;

  /** All but the manifest itself. */
  public static List<ShardFile> of(byte[] manifest) {
    var files = new ArrayList<ShardFile>();
    for (var segment : ManifestCodec.decodeCopy(Path.of(Manifest.NAME), manifest).allSegments()) {
      var folder = SegmentFiles.folder(Path.of(""), segment.number()) + "/";
      var points = segment.files().extent(SegmentFiles.ROWS);
      new TreeMap<>(segment.files().extents())
          .forEach(
              (name, extent) ->
                  files.add(
                      new ShardFile(
                          folder + name,
                          key(points, name, extent),
                          extent,
                          segment.sealed() && !name.equals(SegmentFiles.DELETED))));
    }
    return files;
  }

  /** Stands in backups, and so never changes. */
  private static String key(Extent points, String name, Extent extent) {
    var content = sums(points) + name + " " + sums(extent);
    return UUID.nameUUIDFromBytes(content.getBytes(StandardCharsets.UTF_8)).toString();
  }

  private static String sums(Extent extent) {
    return extent.lengthBytes() + " " + extent.blockCrcs() + " ";
  }

  /**
   * Gives a frozen file another name. What may still grow at its old place is copied, so that it
   * does not grow at the new one.
   */
  public void place(Path frozen, Path to) {
    if (settled && WholeFiles.size(frozen) == extent.lengthBytes()) {
      WholeFiles.link(frozen, to);
    } else {
      WholeFiles.copy(frozen, extent.lengthBytes(), to);
    }
  }

  /** Whether a file is this one. */
  public boolean isAt(Path file) {
    return ReceivedFile.isWhole(LocalDisk.INSTANCE, file, extent);
  }
}
