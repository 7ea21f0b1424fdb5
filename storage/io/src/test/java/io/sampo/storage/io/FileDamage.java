package io.sampo.storage.io;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;

/** The ways in which a disk damages a file. Each changes it in place, as its mappings show. */
public enum FileDamage {
  FLIPPED_BIT,
  ZEROED_SECTOR,
  GARBLED_SECTOR,
  /** Mapped pages beyond the new end fault, as those of an unreadable sector do. */
  SHORTENED;

  public void apply(Path path, long offsetBytes) {
    try (var file = LocalDisk.INSTANCE.open(path)) {
      int within = (int) (offsetBytes % SectorChecksums.SECTOR);
      long start = offsetBytes - within;
      var sector = new byte[(int) Math.min(SectorChecksums.SECTOR, file.size() - start)];
      file.read(ByteBuffer.wrap(sector), start);
      switch (this) {
        case FLIPPED_BIT -> sector[within] ^= 1;
        case ZEROED_SECTOR -> Arrays.fill(sector, (byte) 0);
        case GARBLED_SECTOR -> new Random(offsetBytes).nextBytes(sector);
        case SHORTENED -> {
          file.truncate(offsetBytes);
          return;
        }
      }
      file.write(ByteBuffer.wrap(sector), start);
    }
  }
}
