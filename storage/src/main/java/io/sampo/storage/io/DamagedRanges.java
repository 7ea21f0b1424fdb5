package io.sampo.storage.io;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The parts of a file that cannot be shown to be intact. They are whole sectors if the file has
 * {@link SectorChecksums}, and otherwise whole blocks.
 *
 * @param ranges in ascending order, with gaps between them
 */
public record DamagedRanges(List<Range> ranges) {
  private static final int SECTOR = SectorChecksums.SECTOR;

  /** The bytes from {@code startBytes} up to, but not including, {@code endBytes}. */
  public record Range(long startBytes, long endBytes) {}

  public DamagedRanges {
    ranges = List.copyOf(ranges);
  }

  /** Reads a file and changes nothing. Bytes that are missing or unreadable count as damaged. */
  public static DamagedRanges find(Disk disk, Path path, FileLengthAndChecksums extent) {
    var ranges = new ArrayList<Range>();
    var verifier = new SealedFileVerifier(disk, path, extent);
    for (int block = 0; block < verifier.blocks(); block++) {
      try {
        verifier.verify(block);
      } catch (StorageException _) {
        long start = (long) block * FileLengthAndChecksums.BLOCK;
        long end = Math.min(start + FileLengthAndChecksums.BLOCK, extent.lengthBytes());
        narrow(disk, path, new Range(start, end)).forEach(range -> add(ranges, range));
      }
    }
    return new DamagedRanges(ranges);
  }

  /** Returns the damaged sectors of a damaged block, or the block if no sector explains it. */
  private static List<Range> narrow(Disk disk, Path path, Range block) {
    int count = (int) Math.ceilDiv(block.endBytes - block.startBytes, SECTOR);
    var checksums = SectorChecksums.read(disk, path, block.startBytes / SECTOR, count);
    var damaged = new ArrayList<Range>();
    try (var file = disk.open(path)) {
      for (int i = 0; i < count; i++) {
        long start = block.startBytes + (long) i * SECTOR;
        var sector = new Range(start, Math.min(start + SECTOR, block.endBytes));
        if (!matches(file, sector, checksums[i])) {
          add(damaged, sector);
        }
      }
    } catch (StorageException _) {
      return List.of(block);
    }
    return damaged.isEmpty() ? List.of(block) : damaged;
  }

  /** The last sector's checksum may also cover bytes that were appended after the manifest. */
  private static boolean matches(DiskFile file, Range sector, int checksum) {
    var bytes = ByteBuffer.allocate(SECTOR);
    try {
      file.read(bytes, sector.startBytes);
    } catch (StorageException _) {
      // The buffer's position tells how much was readable.
    }
    var crc = new CRC32C();
    for (int n = (int) (sector.endBytes - sector.startBytes); n <= bytes.position(); n++) {
      crc.reset();
      crc.update(bytes.array(), 0, n);
      if ((int) crc.getValue() == checksum) {
        return true;
      }
    }
    return false;
  }

  private static void add(List<Range> ranges, Range next) {
    boolean adjoins = !ranges.isEmpty() && ranges.getLast().endBytes == next.startBytes;
    ranges.add(adjoins ? new Range(ranges.removeLast().startBytes, next.endBytes) : next);
  }

  public boolean isEmpty() {
    return ranges.isEmpty();
  }

  /** Returns true if any of these bytes is damaged. */
  public boolean overlaps(long offsetBytes, long lengthBytes) {
    var wanted = new Range(offsetBytes, offsetBytes + lengthBytes);
    Comparator<Range> byPlace =
        (a, b) -> a.endBytes <= b.startBytes ? -1 : a.startBytes >= b.endBytes ? 1 : 0;
    return lengthBytes > 0 && Collections.binarySearch(ranges, wanted, byPlace) >= 0;
  }
}
