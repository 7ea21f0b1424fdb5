package io.sampo.storage.salvage;

import io.sampo.storage.hash.Crc32c;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.DiskFile;
import io.sampo.storage.io.FileLengthAndChecksums;
import io.sampo.storage.io.SectorChecksums;
import io.sampo.storage.io.StorageException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads a file that may be missing, too short, unreadable in places, or corrupt. What cannot be
 * read is returned as zeros. It maps nothing, because a read error would then be a memory fault. An
 * error that is no damage is thrown. Not thread-safe.
 */
final class DamagedFile implements AutoCloseable {
  private static final int SECTOR = SectorChecksums.SECTOR;
  private static final int PAGE = 16 << 10;

  private final Disk disk;
  private final Path path;
  private final @Nullable DiskFile file;
  private final long sizeBytes;
  private final BitSet unreadable = new BitSet();
  private final BitSet damaged = new BitSet();
  private final BitSet unverified = new BitSet();

  /** The content of the ranges in which a bit was corrected, by offset. None spans two pages. */
  private final NavigableMap<Long, byte[]> corrected = new TreeMap<>();

  private final byte[] page = new byte[PAGE];
  private long pageOffsetBytes = -1;
  private boolean isVerified;

  DamagedFile(Disk disk, Path path) {
    this.disk = disk;
    this.path = path;
    file = open(disk, path);
    sizeBytes = file == null ? 0 : file.size();
  }

  private static @Nullable DiskFile open(Disk disk, Path path) {
    try {
      return disk.exists(path) ? disk.open(path) : null;
    } catch (StorageException e) {
      e.throwUnlessDamage();
      return null;
    }
  }

  long sizeBytes() {
    return sizeBytes;
  }

  /** Returns the size without the zeros at the end, which a growing file has beyond its content. */
  long usedBytes() {
    for (long start = sizeBytes / PAGE * PAGE; start >= 0; start -= PAGE) {
      load(start);
      for (int at = PAGE - 1; at >= 0; at--) {
        if (page[at] != 0) {
          return start + at + 1;
        }
      }
    }
    return 0;
  }

  /**
   * Compares the file with a manifest's checksums, and locates the damage in blocks that differ.
   */
  void verify(FileLengthAndChecksums extent) {
    for (int block = 0; block < extent.blockCrcs().size(); block++) {
      long start = (long) block * FileLengthAndChecksums.BLOCK;
      long end = Math.min(start + FileLengthAndChecksums.BLOCK, extent.lengthBytes());
      int expected = extent.blockCrcs().get(block);
      if (checksum(start, end) != expected) {
        verifySectors(start, end);
        if (checksum(start, end) == expected
            || (end - start <= SECTOR && correct(start, (int) (end - start), expected))) {
          damaged.clear(sector(start), sector(end - 1) + 1);
          unverified.clear(sector(start), sector(end - 1) + 1);
        }
      }
    }
    isVerified = true;
  }

  /**
   * Verifies a file whose manifest is lost. A sector without a checksum of its own is accepted,
   * because nothing suggests that it is damaged.
   */
  void verifyUnlisted() {
    verifySectors(0, Math.max(0, usedBytes() - 1) / SECTOR * SECTOR);
    unverified.clear();
    damaged.or(unreadable);
    isVerified = true;
  }

  private int checksum(long start, long end) {
    var crc = new CRC32C();
    for (long at = start; at < end; at += PAGE) {
      load(at);
      crc.update(page, 0, (int) Math.min(PAGE, end - at));
    }
    return (int) crc.getValue();
  }

  private void verifySectors(long start, long end) {
    try (var checksums = new DamagedFile(disk, SectorChecksums.fileOf(path))) {
      for (long at = start; at < end; at += SECTOR) {
        int length = (int) Math.min(SECTOR, end - at);
        var content = bytes(at, length);
        int expected = checksums.read((long) sector(at) * Integer.BYTES, Integer.BYTES).getInt();
        if (expected != 0) {
          damaged.set(sector(at), !matches(at, length, expected) && !correct(at, length, expected));
        } else if (at + length > sizeBytes || Arrays.equals(content, new byte[length])) {
          damaged.set(sector(at));
        } else {
          unverified.set(sector(at));
        }
      }
    }
  }

  /** The last sector's checksum may also cover bytes that were appended after the last flush. */
  private boolean matches(long offsetBytes, int length, int expected) {
    return IntStream.rangeClosed(length, SECTOR)
        .anyMatch(bytes -> Crc32c.of(bytes(offsetBytes, bytes)) == expected);
  }

  private boolean correct(long offsetBytes, int length, int expected) {
    var content = bytes(offsetBytes, length);
    if (Arrays.equals(content, new byte[length]) || !BitFlips.correct(content, expected)) {
      return false;
    }
    corrected.put(offsetBytes, content);
    pageOffsetBytes = -1;
    return true;
  }

  /** Returns the integrity of a range of a file that has been verified. */
  Integrity integrity(long offsetBytes, long lengthBytes) {
    if (lengthBytes == 0) {
      return Integrity.VERIFIED;
    }
    if (offsetBytes < 0 || lengthBytes < 0 || offsetBytes > sizeBytes - lengthBytes) {
      return Integrity.DAMAGED;
    }
    int from = sector(offsetBytes);
    int to = sector(offsetBytes + lengthBytes - 1) + 1;
    if (!damaged.get(from, to).isEmpty()) {
      return Integrity.DAMAGED;
    }
    return unverified.get(from, to).isEmpty() ? Integrity.VERIFIED : Integrity.UNVERIFIED;
  }

  byte[] bytes(long offsetBytes, int length) {
    var bytes = new byte[length];
    read(offsetBytes, length).get(bytes);
    return bytes;
  }

  /** Returns a little-endian copy of a range. Fails if it has become unreadable since its check. */
  ByteBuffer read(long offsetBytes, int length) {
    var content = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    while (content.hasRemaining()) {
      long at = offsetBytes + content.position();
      int inPage = (int) (at % PAGE);
      load(at - inPage);
      content.put(page, inPage, Math.min(PAGE - inPage, content.remaining()));
    }
    return content.flip();
  }

  private void load(long start) {
    if (start == pageOffsetBytes) {
      return;
    }
    pageOffsetBytes = -1;
    Arrays.fill(page, (byte) 0);
    int length = Math.clamp(sizeBytes - start, 0, PAGE);
    if (file != null && length > 0) {
      try {
        file.read(ByteBuffer.wrap(page, 0, length), start);
      } catch (StorageException _) {
        loadSectors(file, start, length);
      }
    }
    corrected
        .subMap(start, start + PAGE)
        .forEach((at, bytes) -> System.arraycopy(bytes, 0, page, (int) (at - start), bytes.length));
    pageOffsetBytes = start;
  }

  private void loadSectors(DiskFile open, long start, int length) {
    for (int at = 0; at < length; at += SECTOR) {
      try {
        open.read(ByteBuffer.wrap(page, at, Math.min(SECTOR, length - at)).slice(), start + at);
      } catch (StorageException e) {
        if (!e.isDamage() || (isVerified && !unreadable.get(sector(start + at)))) {
          throw e;
        }
        unreadable.set(sector(start + at));
        Arrays.fill(page, at, at + SECTOR, (byte) 0);
      }
    }
  }

  private static int sector(long offsetBytes) {
    return Math.toIntExact(offsetBytes / SECTOR);
  }

  @Override
  public void close() {
    if (file != null) {
      file.close();
    }
  }
}
