package io.sampo.storage.engine;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.FileLengthAndChecksums;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.IncrementalFsync;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.ResumableDownload;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.ManifestCodec;
import io.sampo.storage.segment.SegmentFiles;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Receives the files of a shard snapshot from another peer. Resumable: reuses data from an earlier
 * attempt and identical segments of the local shard. Not thread-safe.
 */
public final class ShardSnapshotReceiver implements AutoCloseable {
  /** Maximum chunk size, so that a chunk fits in one network frame. */
  private static final int CHUNK_BYTES = 1 << 20;

  private static final Disk DISK = LocalDisk.INSTANCE;

  private final Path folder;
  private final byte[] manifest;
  private final IncrementalFsync behind = new IncrementalFsync(DISK);

  /** The incomplete files, by relative path. */
  private final TreeMap<String, IncompleteFile> incomplete = new TreeMap<>();

  private long totalBytes;
  private final AtomicLong receivedBytes = new AtomicLong();

  private record IncompleteFile(ResumableDownload file, FileLengthAndChecksums extent) {}

  /** A byte range to request from the source. The path is relative and slash-separated. */
  public record Chunk(String file, long offsetBytes, int lengthBytes) {
    /** Splits the range {@code [from, end)} of a file into chunks. */
    public static Stream<Chunk> of(String file, long from, long end) {
      return LongStream.iterate(from, at -> at < end, at -> at + CHUNK_BYTES)
          .mapToObj(at -> new Chunk(file, at, (int) Math.min(CHUNK_BYTES, end - at)));
    }
  }

  private ShardSnapshotReceiver(Path folder, byte[] manifest) {
    this.folder = folder;
    this.manifest = manifest;
  }

  /**
   * Opens a download and determines which data is still missing.
   *
   * @param folder the download directory; may hold files of an earlier attempt, even of another
   *     snapshot
   * @param manifest the snapshot's manifest
   * @param own directory of the local shard, whose identical files are reused; not modified
   */
  public static ShardSnapshotReceiver open(Path folder, byte[] manifest, Path own) {
    var incoming = new ShardSnapshotReceiver(folder, manifest);
    var named = ManifestCodec.decodeCopy(folder.resolve(Manifest.NAME), manifest);
    DISK.createFolder(folder);
    incoming.removeOthers(named);
    var known = ownSegments(own);
    for (var segment : named.allSegments()) {
      var place = SegmentFiles.folder(folder, segment.number());
      DISK.createFolder(place);
      var same = known.get(segment.files().extent(SegmentFiles.ROWS));
      segment
          .files()
          .extents()
          .forEach((name, extent) -> incoming.want(place.resolve(name), extent, same));
    }
    return incoming;
  }

  private void removeOthers(Manifest named) {
    var kept = new HashSet<String>();
    for (var segment : named.allSegments()) {
      kept.add(String.valueOf(SegmentFiles.folder(folder, segment.number()).getFileName()));
    }
    for (var name : DISK.list(folder)) {
      if (!kept.contains(name)) {
        DISK.delete(folder.resolve(name));
      }
    }
  }

  /**
   * Returns the local sealed segments, keyed by the checksums of their row files. These identify a
   * segment, as they cover every point id and write stamp.
   */
  private static Map<FileLengthAndChecksums, OwnSegment> ownSegments(Path own) {
    var file = own.resolve(Manifest.NAME);
    var segments = new HashMap<FileLengthAndChecksums, OwnSegment>();
    if (DISK.exists(file)) {
      for (var segment : ManifestCodec.decode(file, DISK.read(file)).segments()) {
        if (segment.sealed()) {
          var files = segment.files();
          segments.put(
              files.extent(SegmentFiles.ROWS),
              new OwnSegment(SegmentFiles.folder(own, segment.number()), files));
        }
      }
    }
    return segments;
  }

  private record OwnSegment(Path folder, SegmentFiles files) {
    /**
     * Returns true if this local segment has an identical, intact and immutable copy of the file.
     */
    boolean has(String name, FileLengthAndChecksums extent) {
      return !SegmentFiles.isLog(name)
          && extent.equals(files.extents().get(name))
          && ResumableDownload.isComplete(DISK, folder.resolve(name), extent);
    }
  }

  private void want(Path path, FileLengthAndChecksums extent, @Nullable OwnSegment same) {
    var name = String.valueOf(path.getFileName());
    totalBytes += extent.lengthBytes();
    if (!ResumableDownload.isComplete(DISK, path, extent)) {
      DISK.delete(path);
      if (extent.lengthBytes() == 0) {
        DISK.create(path).close();
      } else if (same != null && same.has(name, extent)) {
        ImmutableFileOperations.link(same.folder().resolve(name), path);
      } else {
        var file = ResumableDownload.open(DISK, path, extent);
        receivedBytes.addAndGet(file.lengthBytes());
        incomplete.put(
            folder.relativize(path).toString().replace('\\', '/'),
            new IncompleteFile(file, extent));
        return;
      }
    }
    receivedBytes.addAndGet(extent.lengthBytes());
  }

  public long totalBytes() {
    return totalBytes;
  }

  /** Returns the number of bytes received or reused. Thread-safe. */
  public long receivedBytes() {
    return receivedBytes.get();
  }

  /** Returns the number of bytes still missing. Thread-safe. */
  public long missingBytes() {
    return totalBytes - receivedBytes();
  }

  /** Returns the missing chunks in the order in which they must be {@linkplain #add added}. */
  public Iterator<Chunk> chunks() {
    return List.copyOf(incomplete.entrySet()).stream()
        .flatMap(
            entry ->
                Chunk.of(
                    entry.getKey(),
                    entry.getValue().file().lengthBytes(),
                    entry.getValue().extent().lengthBytes()))
        .iterator();
  }

  /**
   * Writes a received chunk.
   *
   * @throws StorageException {@code Corrupt} on a checksum mismatch, after which {@link #chunks()}
   *     restarts at the damaged block. After any other failure this object is unusable
   */
  public void add(Chunk chunk, ByteBuffer content) {
    var of = incomplete.get(chunk.file());
    if (of == null || of.file().lengthBytes() != chunk.offsetBytes()) {
      throw new IllegalArgumentException(chunk + " does not continue the data received so far");
    }
    long before = of.file().lengthBytes();
    try {
      if (of.file().append(content)) {
        incomplete.remove(chunk.file());
      }
    } finally {
      receivedBytes.addAndGet(of.file().lengthBytes() - before);
    }
    durably(() -> behind.wrote(of.file().place(), chunk.lengthBytes()));
  }

  /**
   * Runs an fsync. If the fsync fails, deletes the downloaded files, because the page cache may
   * still show data that never reached the disk.
   */
  private void durably(Runnable work) {
    try {
      work.run();
    } catch (StorageException e) {
      close();
      DISK.delete(folder);
      throw e;
    }
  }

  /**
   * Validates all files and writes the manifest, making the directory ready for {@link
   * ShardSnapshotInstaller}.
   *
   * @throws IllegalStateException if data is still missing
   * @throws StorageException {@code Corrupt} if the files do not form a valid shard
   */
  public void finish() {
    if (!incomplete.isEmpty()) {
      throw new IllegalStateException("not all has come: " + new ArrayList<>(incomplete.keySet()));
    }
    durably(behind::await);
    var file = folder.resolve(Manifest.NAME);
    ValidatedShardSnapshot.of(folder, ManifestCodec.decodeCopy(file, manifest));
    DISK.replace(file, manifest);
  }

  /** Closes the files. Received data remains on disk for a later attempt. */
  @Override
  public void close() {
    incomplete.values().forEach(one -> one.file().close());
  }
}
