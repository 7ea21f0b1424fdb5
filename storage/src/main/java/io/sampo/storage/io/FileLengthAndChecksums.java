package io.sampo.storage.io;

import java.util.List;

/** A file's valid length and one CRC32C per {@link #BLOCK} bytes; the last block may be short. */
public record FileLengthAndChecksums(long lengthBytes, List<Integer> blockCrcs) {
  /** Bytes of a file that one checksum covers: few enough to localize corruption. */
  public static final int BLOCK = 16 << 20;

  public static final FileLengthAndChecksums EMPTY = new FileLengthAndChecksums(0, List.of());

  public FileLengthAndChecksums {
    blockCrcs = List.copyOf(blockCrcs);
    if (lengthBytes < 0 || blockCrcs.size() != (lengthBytes + BLOCK - 1) / BLOCK) {
      throw new IllegalArgumentException(
          lengthBytes + " bytes do not have " + blockCrcs.size() + " blocks");
    }
  }
}
