package io.sampo.storage.io;

import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Verifies a file block by block, without mapping it. A mismatch or a read error throws a {@link
 * StorageException} with {@code Corrupt}. Thread-safe.
 */
public final class SealedFileVerifier {

  private final Disk disk;
  private final Path path;
  private final FileLengthAndChecksums extent;
  private final @Nullable SectorChecksums sectors;

  public SealedFileVerifier(Disk disk, Path path, FileLengthAndChecksums extent) {
    this(disk, path, extent, null);
  }

  SealedFileVerifier(
      Disk disk, Path path, FileLengthAndChecksums extent, @Nullable SectorChecksums sectors) {
    this.disk = disk;
    this.path = path;
    this.extent = extent;
    this.sectors = sectors;
  }

  public Path path() {
    return path;
  }

  public FileLengthAndChecksums extent() {
    return extent;
  }

  public int blocks() {
    return extent.blockCrcs().size();
  }

  /** Verifies every block through the page cache. */
  public void verifyAll() {
    for (int block = 0; block < blocks(); block++) {
      verify(block);
    }
  }

  /** Verifies every block as it is on the device. */
  public void verifyAllUncached() {
    IntStream.range(0, blocks()).forEach(this::verifyUncached);
  }

  /** Verifies a block through the page cache, which is what readers see. */
  public void verify(int block) {
    var check = new BlockCheck(extent, block, null);
    int length = check.lengthBytes();
    try (var arena = Arena.ofConfined();
        var file = disk.open(path)) {
      var buffer = arena.allocate(Math.min(Checksums.CHUNK, length)).asByteBuffer();
      for (int done = 0; done < length; done += buffer.limit()) {
        Checksums.read(
            file,
            buffer.clear().limit(Math.min(buffer.capacity(), length - done)),
            check.startBytes() + done);
        check.update(buffer.flip());
      }
    }
    finish(check, block);
  }

  /**
   * Verifies a block as it is on the device, and returns its size in bytes. Restores the sector
   * checksums of an open file.
   */
  public int verifyUncached(int block) {
    var check = new BlockCheck(extent, block, sectors);
    disk.readUncached(path, check.startBytes(), check.lengthBytes(), check::update);
    finish(check, block);
    return check.lengthBytes();
  }

  private void finish(BlockCheck check, int block) {
    if (!check.finish()) {
      throw Checksums.damaged(path, block);
    }
  }
}
