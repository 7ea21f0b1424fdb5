package io.sampo.storage.io;

import io.sampo.storage.model.Rejection;
import java.nio.file.Path;

public sealed interface StorageFailure {
  /** The file is corrupt at this offset. */
  record Corrupt(Path file, long offsetBytes, String detail) implements StorageFailure {}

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
          "%s is damaged at byte %d: %s".formatted(file, offset, detail);
      case DiskFull(var file, var free) ->
          "no space left to write %s (%d bytes free)".formatted(file, free);
      case Lost(var file, var detail) -> "%s cannot be read or written: %s".formatted(file, detail);
    };
  }
}
