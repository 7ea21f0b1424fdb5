package io.sampo.storage.io;

import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A file's valid length and one CRC32C per {@link #BLOCK} bytes; the last block may be short.
 *
 * @param id a random id, which copies of the file keep until they are appended to. Files with the
 *     same id and length are therefore equal. It is {@code null} until a manifest lists the file,
 *     and in manifests of releases before 0.4.0
 */
public record FileLengthAndChecksums(long lengthBytes, List<Integer> blockCrcs, @Nullable UUID id) {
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

  public FileLengthAndChecksums(long lengthBytes, List<Integer> blockCrcs) {
    this(lengthBytes, blockCrcs, null);
  }

  public FileLengthAndChecksums withId(@Nullable UUID other) {
    return new FileLengthAndChecksums(lengthBytes, blockCrcs, other);
  }
}
