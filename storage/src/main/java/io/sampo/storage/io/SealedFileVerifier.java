package io.sampo.storage.io;

import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.zip.CRC32C;

/**
 * Verifies a sealed file block by block, and remembers the blocks that matched their checksums. A
 * mismatch throws a {@link StorageException} with {@code Corrupt}. Thread-safe.
 */
public final class SealedFileVerifier {
  private static final int BLOCK = FileLengthAndChecksums.BLOCK;

  private final Disk disk;
  private final Path path;
  private final FileLengthAndChecksums extent;
  private final AtomicIntegerArray verified;

  public SealedFileVerifier(Disk disk, Path path, FileLengthAndChecksums extent) {
    this.disk = disk;
    this.path = path;
    this.extent = extent;
    verified = new AtomicIntegerArray(extent.blockCrcs().size());
  }

  public Path path() {
    return path;
  }

  public FileLengthAndChecksums extent() {
    return extent;
  }

  public int blocks() {
    return verified.length();
  }

  /** Verifies the blocks of a range that have not been verified yet. */
  public void verifyOnce(long offsetBytes, long lengthBytes) {
    long end = Math.min(offsetBytes + lengthBytes, extent.lengthBytes());
    for (int block = (int) (offsetBytes / BLOCK); start(block) < end; block++) {
      if (verified.get(block) == 0) {
        verify(block);
      }
    }
  }

  /** Verifies every block through the page cache, even those that were verified before. */
  public void verifyAll() {
    for (int block = 0; block < blocks(); block++) {
      verify(block);
    }
  }

  /** Verifies a block through the page cache, which is what readers see. */
  public void verify(int block) {
    var crc = new CRC32C();
    int length = length(block);
    try (var arena = Arena.ofConfined();
        var file = disk.open(path)) {
      var buffer = arena.allocate(Math.min(Checksums.CHUNK, length)).asByteBuffer();
      for (int done = 0; done < length; done += buffer.limit()) {
        file.read(
            buffer.clear().limit(Math.min(buffer.capacity(), length - done)), start(block) + done);
        crc.update(buffer.flip());
      }
    }
    compare(block, crc);
  }

  /** Verifies a block as it is on the device, and returns its size in bytes. */
  public int verifyUncached(int block) {
    var crc = new CRC32C();
    disk.readUncached(path, start(block), length(block), crc::update);
    compare(block, crc);
    return length(block);
  }

  private void compare(int block, CRC32C crc) {
    boolean matches = (int) crc.getValue() == extent.blockCrcs().get(block);
    verified.set(block, matches ? 1 : 0);
    if (!matches) {
      throw Checksums.damaged(path, block);
    }
  }

  private static long start(int block) {
    return (long) block * BLOCK;
  }

  private int length(int block) {
    return (int) Math.min(BLOCK, extent.lengthBytes() - start(block));
  }
}
