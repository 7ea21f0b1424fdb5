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
 * The files of a frozen shard on their way here. Only those come that are not here yet: what an
 * earlier attempt has left is used, and segments that the shard has itself. One thread at a time.
 */
public final class IncomingShard implements AutoCloseable {
  /** The most that travels in one frame. */
  private static final int PIECE_BYTES = 1 << 20;

  private static final Disk DISK = LocalDisk.INSTANCE;

  private final Path folder;
  private final byte[] manifest;
  private final WriteBehind behind = new WriteBehind(DISK);

  /** By path below the folder: those that lack something. */
  private final TreeMap<String, Lacking> lacking = new TreeMap<>();

  private long totalBytes;
  private final AtomicLong hereBytes = new AtomicLong();

  private record Lacking(ReceivedFile file, Extent extent) {}

  /**
   * A part of a file, to be asked for.
   *
   * @param file its path, with {@code /} between names
   */
  public record Piece(String file, long offsetBytes, int lengthBytes) {
    /** Those of a file from one offset to another. */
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
   * Looks what lacks.
   *
   * @param folder for the files; may hold what an earlier attempt has left, also of another moment
   * @param manifest of the frozen shard
   * @param own folder of the shard that is to take them over; it stays as it is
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

  /** Sealed segments by their rows, which tell every point with the time of its latest write. */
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
    /** Deletions are added to a file also after its segment was sealed. */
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

  /** Bytes of all files. */
  public long totalBytes() {
    return totalBytes;
  }

  /** Bytes that are here; any thread. */
  public long hereBytes() {
    return hereBytes.get();
  }

  /** Bytes that are still to come; any thread. */
  public long lackingBytes() {
    return totalBytes - hereBytes();
  }

  /** What lacks, in the order in which it is to be {@linkplain #add added}. */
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
   * Takes the content of a piece.
   *
   * @throws StorageException {@code Corrupt} where it is not what it should be: {@link #pieces()}
   *     begins with the damaged block then. After any other this is worth nothing
   */
  public void add(Piece piece, ByteBuffer content) {
    var of = lacking.get(piece.file());
    if (of == null || of.file().lengthBytes() != piece.offsetBytes()) {
      throw new IllegalArgumentException(piece + " does not follow what is here");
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

  /** What a disk has lost the system may still show, so that nothing of it can be used again. */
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
   * Makes the folder that of a frozen shard, when nothing lacks; see {@link ShardAdoption}. Reads
   * all files to validate them.
   *
   * @throws IllegalStateException where something does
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

  /** What has come stays. */
  @Override
  public void close() {
    lacking.values().forEach(one -> one.file().close());
  }
}
