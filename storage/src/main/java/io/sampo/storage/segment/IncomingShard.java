package io.sampo.storage.segment;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.Extent;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.ReceivedFile;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.WholeFiles;
import io.sampo.storage.io.WriteBehind;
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
public final class IncomingShard implements AutoCloseable {
  /** Maximum chunk size, so that a chunk fits in one network frame. */
  private static final int PIECE_BYTES = 1 << 20;

  private static final Disk DISK = LocalDisk.INSTANCE;

  private final Path folder;
  private final byte[] manifest;
  private final WriteBehind behind = new WriteBehind(DISK);

  /** The incomplete files, by relative path. */
  private final TreeMap<String, Lacking> lacking = new TreeMap<>();

  private long totalBytes;
  private final AtomicLong hereBytes = new AtomicLong();

  private record Lacking(ReceivedFile file, Extent extent) {}

  /**
   * A byte range of a file, to be requested from the source.
   *
   * @param file the relative path, separated by {@code /}
   */
  public record Piece(String file, long offsetBytes, int lengthBytes) {
    /** Splits the range {@code [from, end)} of a file into chunks. */
    public static Stream<Piece> of(String file, long from, long end) {
      return LongStream.iterate(from, at -> at < end, at -> at + PIECE_BYTES)
          .mapToObj(at -> new Piece(file, at, (int) Math.min(PIECE_BYTES, end - at)));
    }
  }

  private IncomingShard(Path folder, byte[] manifest) {
    this.folder = folder;
    this.manifest = manifest;
  }

  /**
   * Opens a transfer and determines which data is still missing.
   *
   * @param folder the download directory; may hold files of an earlier attempt, even of another
   *     snapshot
   * @param manifest the snapshot's manifest
   * @param own directory of the local shard that will adopt the files; not modified
   */
  public static IncomingShard open(Path folder, byte[] manifest, Path own) {
    var incoming = new IncomingShard(folder, manifest);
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
  private static Map<Extent, OwnSegment> ownSegments(Path own) {
    var file = own.resolve(Manifest.NAME);
    var segments = new HashMap<Extent, OwnSegment>();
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
     * Returns true if the local file is reusable. The deletion log never is: it grows after
     * sealing.
     */
    boolean has(String name, Extent extent) {
      return !name.equals(SegmentFiles.DELETED) && extent.equals(files.extents().get(name));
    }
  }

  private void want(Path path, Extent extent, @Nullable OwnSegment same) {
    var name = String.valueOf(path.getFileName());
    totalBytes += extent.lengthBytes();
    if (!ReceivedFile.isWhole(DISK, path, extent)) {
      DISK.delete(path);
      if (extent.lengthBytes() == 0) {
        DISK.create(path).close();
      } else if (same != null && same.has(name, extent)) {
        WholeFiles.link(same.folder().resolve(name), path);
      } else {
        var file = ReceivedFile.open(DISK, path, extent);
        hereBytes.addAndGet(file.lengthBytes());
        lacking.put(
            folder.relativize(path).toString().replace('\\', '/'), new Lacking(file, extent));
        return;
      }
    }
    hereBytes.addAndGet(extent.lengthBytes());
  }

  /** Returns the total size of all files. */
  public long totalBytes() {
    return totalBytes;
  }

  /** Returns the number of bytes received or reused. Thread-safe. */
  public long hereBytes() {
    return hereBytes.get();
  }

  /** Returns the number of bytes still missing. Thread-safe. */
  public long lackingBytes() {
    return totalBytes - hereBytes();
  }

  /** Returns the missing chunks in the order in which they must be {@linkplain #add added}. */
  public Iterator<Piece> pieces() {
    return List.copyOf(lacking.entrySet()).stream()
        .flatMap(
            entry ->
                Piece.of(
                    entry.getKey(),
                    entry.getValue().file().lengthBytes(),
                    entry.getValue().extent().lengthBytes()))
        .iterator();
  }

  /**
   * Writes a received chunk.
   *
   * @throws StorageException {@code Corrupt} on a checksum mismatch, after which {@link #pieces()}
   *     restarts at the damaged block. After any other failure this object is unusable
   */
  public void add(Piece piece, ByteBuffer content) {
    var of = lacking.get(piece.file());
    if (of == null || of.file().lengthBytes() != piece.offsetBytes()) {
      throw new IllegalArgumentException(piece + " does not continue the data received so far");
    }
    long before = of.file().lengthBytes();
    try {
      if (of.file().append(content)) {
        lacking.remove(piece.file());
      }
    } finally {
      hereBytes.addAndGet(of.file().lengthBytes() - before);
    }
    durably(() -> behind.wrote(of.file().place(), piece.lengthBytes()));
  }

  /**
   * Runs a disk sync and deletes the download if it fails, because the page cache may still show
   * data that the disk has lost.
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
   * ShardAdoption}.
   *
   * @throws IllegalStateException if data is still missing
   * @throws StorageException {@code Corrupt} if the files do not form a valid shard
   */
  public void finish() {
    if (!lacking.isEmpty()) {
      throw new IllegalStateException("not all has come: " + new ArrayList<>(lacking.keySet()));
    }
    durably(behind::await);
    var file = folder.resolve(Manifest.NAME);
    ShardCheck.of(folder, ManifestCodec.decodeCopy(file, manifest));
    DISK.replace(file, manifest);
  }

  /** Closes the files. Received data remains on disk for a later attempt. */
  @Override
  public void close() {
    lacking.values().forEach(one -> one.file().close());
  }
}
