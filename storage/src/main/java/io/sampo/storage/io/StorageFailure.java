package io.sampo.storage.io;

import io.sampo.storage.model.Rejection;
import java.nio.file.Path;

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

  /** The file is missing, or an I/O operation on it failed. */
  record Lost(Path file, String detail) implements StorageFailure {}

  Path file();

  /** Returns the error for a client whose request has met this failure. */
  default Rejection rejection() {
    return switch (this) {
      case DiskFull _ -> new Rejection.InsufficientStorage(describe());
      case Corrupt _, Lost _ -> new Rejection.Internal(describe());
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
    };
  }
}
