package io.sampo.storage.engine;

import io.sampo.storage.io.FileLengthAndChecksums;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.IncrementalFsync;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.VerifyingInputStream;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.ManifestCodec;
import io.sampo.storage.segment.SegmentFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;

/**
 * One file of a shard snapshot.
 *
 * @param path relative to the shard directory, separated by {@code /}
 * @param key a content key; equal keys mean equal files
 * @param settled true if the file is immutable, so it can be hard-linked
 */
public record ShardSnapshotFileEntry(
    String path, String key, FileLengthAndChecksums extent, boolean settled) {
  /** Name of the manifest file, which lists all other files. */
  public static final String MANIFEST = Manifest.NAME;

  /** The ways to derive keys. Backups store the keys, so these must not change. */
  public enum Keys {
    /** From the file's id and checksums. A file that is empty or has no id gets the other key. */
    BY_ID,
    /**
     * From the name and checksums of the file and those of its segment's rows, as before 0.4.0. For
     * small segments that is as little as 32 bits, so two of many thousands may share a key.
     */
    BY_CHECKSUMS
  }

  /** Returns the files that a manifest lists, with keys by id. */
  public static List<ShardSnapshotFileEntry> of(byte[] manifest) {
    return of(manifest, Keys.BY_ID);
  }

  public static List<ShardSnapshotFileEntry> of(byte[] manifest, Keys keys) {
    return of(ManifestCodec.decodeCopy(Path.of(Manifest.NAME), manifest), keys);
  }

  public static List<ShardSnapshotFileEntry> of(Manifest manifest, Keys keys) {
    var files = new ArrayList<ShardSnapshotFileEntry>();
    for (var segment : manifest.allSegments()) {
      var folder = SegmentFiles.folder(Path.of(""), segment.number()) + "/";
      var rows = segment.files().extent(SegmentFiles.ROWS);
      new TreeMap<>(segment.files().extents())
          .forEach((name, extent) ->
              files.add(
                  new ShardSnapshotFileEntry(
                      folder + name,
                      key(keys, rows, name, extent),
                      extent,
                      segment.sealed() && !SegmentFiles.isLog(name))));
    }
    return files;
  }

  /** Returns the file's name within its segment. */
  public String name() {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  private static String key(
      Keys keys, FileLengthAndChecksums rows, String name, FileLengthAndChecksums extent) {
    boolean byId = keys == Keys.BY_ID && extent.id() != null && extent.lengthBytes() > 0;
    var content = (byId ? extent.id() : sums(rows) + name) + " " + sums(extent);
    return UUID.nameUUIDFromBytes(content.getBytes(StandardCharsets.UTF_8)).toString();
  }

  private static String sums(FileLengthAndChecksums extent) {
    return extent.lengthBytes() + " " + extent.blockCrcs() + " ";
  }

  /**
   * Hard-links {@code frozen} to {@code to}, or copies it if it may grow. A link is not read, so
   * the caller must have {@linkplain #verify verified} the file.
   */
  public void place(Path frozen, Path to) {
    if (settled && ImmutableFileOperations.size(frozen) == extent.lengthBytes()) {
      ImmutableFileOperations.link(frozen, to);
    } else {
      copy(frozen, to, ImmutableFileOperations::writeWithHoles);
    }
  }

  /**
   * Writes a verified copy that shares no block with {@code from}, within the disk budget of bulk
   * writers. After a failure, the caller deletes {@code to}.
   */
  public void copy(Path from, Path to) {
    var fsync = new IncrementalFsync(LocalDisk.INSTANCE);
    copy(from, to, fsync::writeWithHoles);
    fsync.await();
  }

  private void copy(Path from, Path to, Function<Path, OutputStream> create) {
    try (var in = VerifyingInputStream.open(from, extent);
        var out = create.apply(to)) {
      in.transferTo(out);
    } catch (IOException e) {
      throw StorageException.of(to, e);
    }
  }

  /**
   * Throws {@code Corrupt} unless {@code file} can be read, and starts with this file's content.
   */
  public void verify(Path file) {
    try (var in = VerifyingInputStream.open(file, extent)) {
      in.drain();
    }
  }

  /** Returns true if {@code file} has this file's length and checksums. */
  public boolean isAt(Path file) {
    try {
      verify(file);
      return true;
    } catch (StorageException e) {
      if (e.isCorrupt()) {
        return false;
      }
      throw e;
    }
  }
}
