package io.sampo.storage.io;

import io.sampo.storage.model.Rejection;
import java.nio.file.Path;

/**
 * Why a file call has failed. Only <i>damage</i>, which is {@link Corrupt} or {@link Lost}, may
 * lead to a repair, or count as an absent or empty file. Any other failure leaves the file's state
 * unknown, so the caller fails too, or tries again later.
 */
public sealed interface StorageFailure {
  /**
   * The file is corrupt.
   *
   * @param offsetBytes the place of the damage, or else the start of its block or of the file
   */
  record Corrupt(Path file, long offsetBytes, String detail) implements StorageFailure {
    /** Returns the failure for damage at an unknown place in the block with this index. */
    static Corrupt inBlock(Path file, int block, String defect) {
      long blockBytes = FileLengthAndChecksums.BLOCK;
      return new Corrupt(
          file,
          block * blockBytes,
          "%s in its %d MiB block number %d".formatted(defect, blockBytes >> 20, block + 1));
    }
  }

  record DiskFull(Path file, long freeBytes) implements StorageFailure {}

  /** The file is missing, or its device has failed on it. */
  record Lost(Path file, String detail) implements StorageFailure {}

  /** Any other error, such as a lack of descriptors, mappings, memory or permissions. */
  record Unavailable(Path file, String detail) implements StorageFailure {}

  Path file();

  /** Returns the error for a client whose request has met this failure. */
  default Rejection rejection() {
    return switch (this) {
      case DiskFull _ -> new Rejection.InsufficientStorage(describe());
      case Corrupt _, Lost _ -> new Rejection.Internal(describe());
      case Unavailable _ -> new Rejection.Unavailable(describe());
    };
  }

  /** Returns a one-line description for operators. */
  default String describe() {
    return switch (this) {
      case Corrupt(var file, var offset, var detail) ->
          offset % FileLengthAndChecksums.BLOCK == 0
              ? "%s is damaged: %s".formatted(file, detail)
              : "%s is damaged at byte %d: %s".formatted(file, offset, detail);
      case DiskFull(var file, var free) ->
          "no space left to write %s (%d bytes free)".formatted(file, free);
      case Lost(var file, var detail) -> "%s cannot be read or written: %s".formatted(file, detail);
      case Unavailable(var file, var detail) ->
          "%s cannot be read or written: %s".formatted(file, detail);
    };
  }
}
