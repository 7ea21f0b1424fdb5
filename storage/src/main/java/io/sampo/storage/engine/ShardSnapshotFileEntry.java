package io.sampo.storage.engine;

import io.sampo.storage.io.FileLengthAndChecksums;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.ResumableDownload;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.ManifestCodec;
import io.sampo.storage.segment.SegmentFiles;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;

/**
 * One file of a shard snapshot.
 *
 * @param path relative to the shard directory, separated by {@code /}
 * @param key a content key, derived from the checksums of the file and of its segment's rows; equal
 *     keys mean equal files
 * @param settled true if the file is immutable, so it can be hard-linked
 */
public record ShardSnapshotFileEntry(
    String path, String key, FileLengthAndChecksums extent, boolean settled) {
  /** Name of the manifest file, which lists all other files. */
  public static final String MANIFEST = Manifest.NAME;

  /** Returns the files that a manifest lists. */
  public static List<ShardSnapshotFileEntry> of(byte[] manifest) {
    var files = new ArrayList<ShardSnapshotFileEntry>();
    for (var segment : ManifestCodec.decodeCopy(Path.of(Manifest.NAME), manifest).allSegments()) {
      var folder = SegmentFiles.folder(Path.of(""), segment.number()) + "/";
      var points = segment.files().extent(SegmentFiles.ROWS);
      new TreeMap<>(segment.files().extents())
          .forEach(
              (name, extent) ->
                  files.add(
                      new ShardSnapshotFileEntry(
                          folder + name,
                          key(points, name, extent),
                          extent,
                          segment.sealed() && !SegmentFiles.isLog(name))));
    }
    return files;
  }

  /**
   * Derives a key that identifies a file's content, from its name and checksums and those of its
   * segment's row file. Backups store the key, so the algorithm must not change.
   */
  private static String key(
      FileLengthAndChecksums points, String name, FileLengthAndChecksums extent) {
    var content = sums(points) + name + " " + sums(extent);
    return UUID.nameUUIDFromBytes(content.getBytes(StandardCharsets.UTF_8)).toString();
  }

  private static String sums(FileLengthAndChecksums extent) {
    return extent.lengthBytes() + " " + extent.blockCrcs() + " ";
  }

  /** Hard-links the snapshot file {@code frozen} to {@code to}, or copies it if it may grow. */
  public void place(Path frozen, Path to) {
    if (settled && ImmutableFileOperations.size(frozen) == extent.lengthBytes()) {
      ImmutableFileOperations.link(frozen, to);
    } else {
      ImmutableFileOperations.copy(frozen, extent.lengthBytes(), to);
    }
  }

  /** Returns true if {@code file} has this file's length and checksums. */
  public boolean isAt(Path file) {
    return ResumableDownload.isComplete(LocalDisk.INSTANCE, file, extent);
  }
}
