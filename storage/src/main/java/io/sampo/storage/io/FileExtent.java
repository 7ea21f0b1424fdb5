package io.sampo.storage.io;

import java.util.List;

/**
 * The valid length of a file and its checksums: one CRC32C per {@link #BLOCK} bytes, with a shorter
 * last block.
 */
public record FileExtent(long lengthBytes, List<Integer> blockCrcs) {
  /**
   * Checksum block size: small enough to localize corruption, large enough for negligible overhead.
   */
  public static final int BLOCK = 16 << 20;

  public static final FileExtent EMPTY = new FileExtent(0, List.of());

  public FileExtent {
    blockCrcs = List.copyOf(blockCrcs);
    if (lengthBytes < 0 || blockCrcs.size() != (lengthBytes + BLOCK - 1) / BLOCK) {
      throw new IllegalArgumentException(
          lengthBytes + " bytes do not have " + blockCrcs.size() + " blocks");
    }
  }
}
