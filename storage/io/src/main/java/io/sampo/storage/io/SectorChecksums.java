package io.sampo.storage.io;

import static io.sampo.storage.io.LittleEndian.INT;

import io.sampo.storage.memory.PageCacheControl;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The CRC32C of each sector of a data file. They are stored beside it in its <i>checksum file</i>,
 * as little-endian integers, so that a read can verify a few bytes without their whole block.
 *
 * <p>The checksum file is a cache, which no manifest lists and nothing fsyncs. A match proves that
 * a sector is intact, but only the block's checksum proves damage. Errors of the checksum file are
 * therefore never thrown. A data file of one sector needs none.
 *
 * <p>Thread-safe. Readers take the lock only to map the file.
 */
public final class SectorChecksums {
  /** The smallest unit in which disks fail. The checksums add 0.8% to a file. */
  public static final int SECTOR = 512;

  /** Bounds the checksums that wait on the heap for a write to 8 KiB. */
  private static final int MAX_PENDING = 2048;

  private static final int[] NONE = {};
  private static final Logger LOG = LoggerFactory.getLogger(SectorChecksums.class);

  private final Disk disk;
  private final Path dataFile;
  private final CRC32C last = new CRC32C();
  private volatile Tail tail;
  private volatile MemorySegment mapped = MemorySegment.NULL;
  private boolean isClosed;

  /**
   * The checksums at the end of the data file, which are on the heap.
   *
   * @param pending those of the complete sectors from {@code firstSector} on
   * @param partial that of the incomplete sector that follows them
   * @param lengthBytes the length of the data file
   */
  record Tail(long firstSector, int[] pending, int partial, long lengthBytes) {
    int count() {
      return (int) (lengthBytes / SECTOR - firstSector);
    }
  }

  /** Opens the checksums of a sealed file. */
  SectorChecksums(Disk disk, Path dataFile, FileLengthAndChecksums extent) {
    this.disk = disk;
    this.dataFile = dataFile;
    long length = extent.lengthBytes();
    if (length > 0 && length <= SECTOR) {
      int only = extent.blockCrcs().getFirst();
      tail = new Tail(0, new int[] {only}, only, length);
    } else {
      tail = new Tail(Math.ceilDiv(length, SECTOR), NONE, 0, length);
    }
  }

  /** Opens the checksums of a growing file, given the verified bytes of its last sector. */
  SectorChecksums(Disk disk, Path dataFile, long lastSector, byte[] content) {
    this.disk = disk;
    this.dataFile = dataFile;
    tail = new Tail(lastSector, NONE, 0, lastSector * SECTOR);
    append(ByteBuffer.wrap(content));
  }

  /** Returns the path of a data file's checksum file. */
  public static Path fileOf(Path dataFile) {
    return dataFile.resolveSibling("crc-" + dataFile.getFileName());
  }

  /** Reads the stored checksums of some sectors. One that is absent or unreadable is 0. */
  public static int[] read(Disk disk, Path dataFile, long firstSector, int count) {
    var bytes = ByteBuffer.allocate(count * Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    try (var file = disk.open(fileOf(dataFile))) {
      file.read(bytes, firstSector * Integer.BYTES);
    } catch (StorageException _) {
      // The part before the error is still of use.
    }
    var checksums = new int[count];
    bytes.clear().asIntBuffer().get(checksums);
    return checksums;
  }

  /** Returns true if the data file needs a checksum file and is known to have none. */
  boolean isMissing() {
    try {
      return tail.lengthBytes > SECTOR && !disk.exists(fileOf(dataFile));
    } catch (StorageException _) {
      return false;
    }
  }

  Tail tail() {
    return tail;
  }

  /** Returns true if a sector had this checksum when the data file ended with {@code end}. */
  boolean matches(Tail end, long sector, int checksum) {
    if (sector >= end.firstSector) {
      int index = (int) (sector - end.firstSector);
      return checksum == (index < end.count() ? end.pending[index] : end.partial);
    }
    long at = sector * Integer.BYTES;
    var stored = mapped;
    if (at >= stored.byteSize()) {
      stored = map();
    }
    return at < stored.byteSize() && stored.get(INT, at) == checksum;
  }

  /** Each mapping at least doubles the last, so that a growing file needs few. */
  private synchronized MemorySegment map() {
    long neededBytes = tail.firstSector * Integer.BYTES;
    if (mapped.byteSize() < neededBytes) {
      try (var file = disk.open(fileOf(dataFile))) {
        var larger = file.map(0, Math.max(neededBytes, 2 * mapped.byteSize()));
        PageCacheControl.cool(larger);
        mapped = larger;
      } catch (StorageException e) {
        LOG.debug("Cannot map sector checksums: {}", e.getMessage());
      }
    }
    return mapped;
  }

  /** Has the checksum file mapped anew, in case it was replaced or shortened. */
  synchronized void remap() {
    mapped = MemorySegment.NULL;
  }

  /** Consumes bytes that were appended to the data file. */
  synchronized void append(ByteBuffer bytes) {
    long length = tail.lengthBytes;
    int count = tail.count();
    var pending = tail.pending;
    int needed = count + (int) ((length % SECTOR + bytes.remaining()) / SECTOR);
    if (needed > pending.length) {
      pending = Arrays.copyOf(pending, Math.max(needed, 2 * count));
    }
    for (int limit = bytes.limit(); bytes.position() < limit; ) {
      int part = (int) Math.min(limit - bytes.position(), SECTOR - length % SECTOR);
      last.update(bytes.limit(bytes.position() + part));
      length += part;
      if (length % SECTOR == 0) {
        pending[count++] = (int) last.getValue();
        last.reset();
      }
    }
    tail = new Tail(tail.firstSector, pending, (int) last.getValue(), length);
    if (count >= MAX_PENDING) {
      flush();
    }
  }

  /** Writes the checksums of what was appended. */
  synchronized void flush() {
    var end = tail;
    int count = (int) (Math.ceilDiv(end.lengthBytes, SECTOR) - end.firstSector);
    if (end.lengthBytes > SECTOR && count > 0) {
      var checksums = Arrays.copyOf(end.pending, count);
      Arrays.fill(checksums, end.count(), count, end.partial);
      write(end.firstSector, checksums);
      tail = new Tail(end.lengthBytes / SECTOR, NONE, end.partial, end.lengthBytes);
    }
  }

  /** Stores the checksums of sectors that are known to be intact, unless the file has them. */
  synchronized void restore(long firstSector, int[] checksums) {
    if (tail.lengthBytes > SECTOR
        && !Arrays.equals(checksums, read(disk, dataFile, firstSector, checksums.length))) {
      write(firstSector, checksums);
    }
  }

  private void write(long firstSector, int[] checksums) {
    if (isClosed) {
      return;
    }
    var bytes = ByteBuffer.allocate(checksums.length * Integer.BYTES);
    bytes.order(ByteOrder.LITTLE_ENDIAN).asIntBuffer().put(checksums);
    var path = fileOf(dataFile);
    try (var file = disk.exists(path) ? disk.open(path) : disk.create(path)) {
      file.write(bytes, firstSector * Integer.BYTES);
    } catch (StorageException e) {
      LOG.debug("Cannot store sector checksums: {}", e.getMessage());
    }
  }

  /** Ends all writing, so that the directory can be deleted while reads go on. */
  synchronized void close() {
    isClosed = true;
  }
}
