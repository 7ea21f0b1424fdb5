package io.sampo.storage.io;

import java.nio.ByteBuffer;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Compares one block of a file with its checksum. The {@link SectorChecksums} of an intact block
 * are restored on the way. Not thread-safe.
 */
final class BlockCheck {
  private static final int SECTOR = SectorChecksums.SECTOR;

  private final FileLengthAndChecksums extent;
  private final int block;
  private final @Nullable SectorChecksums sectors;
  private final CRC32C whole = new CRC32C();
  private final IntStream.Builder ofSectors = IntStream.builder();

  BlockCheck(FileLengthAndChecksums extent, int block, @Nullable SectorChecksums sectors) {
    this.extent = extent;
    this.block = block;
    this.sectors = sectors;
  }

  long startBytes() {
    return (long) block * FileLengthAndChecksums.BLOCK;
  }

  int lengthBytes() {
    return (int) Math.min(FileLengthAndChecksums.BLOCK, extent.lengthBytes() - startBytes());
  }

  /** Adds the block's next bytes. Only the last ones may end within a sector. */
  void update(ByteBuffer bytes) {
    if (sectors != null) {
      var crc = new CRC32C();
      for (var rest = bytes.duplicate(); rest.position() < bytes.limit(); crc.reset()) {
        crc.update(rest.limit(Math.min(bytes.limit(), rest.position() + SECTOR)));
        ofSectors.add((int) crc.getValue());
      }
    }
    whole.update(bytes);
  }

  /** Returns true if the bytes have the block's checksum. */
  boolean finish() {
    boolean isIntact = (int) whole.getValue() == extent.blockCrcs().get(block);
    if (isIntact && sectors != null) {
      sectors.restore(startBytes() / SECTOR, ofSectors.build().toArray());
    }
    return isIntact;
  }
}
