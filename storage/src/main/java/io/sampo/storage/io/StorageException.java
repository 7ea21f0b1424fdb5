package io.sampo.storage.io;

import io.sampo.storage.model.Rejection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

public final class StorageException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient StorageFailure failure;

  public StorageException(StorageFailure failure, Throwable cause) {
    super(failure.describe(), cause);
    this.failure = failure;
  }

  public StorageException(StorageFailure failure) {
    super(failure.describe());
    this.failure = failure;
  }

  /** Classifies an I/O error on {@code file} as a full disk or another failure. */
  public static StorageException of(Path file, IOException cause) {
    var text = String.valueOf(cause.getMessage());
    var free = freeBytes(file);
    // The C library may translate the message, so check the free space too.
    if (text.contains("No space left") || text.contains("quota exceeded") || free == 0) {
      return new StorageException(new StorageFailure.DiskFull(file, free), cause);
    }
    return new StorageException(new StorageFailure.Lost(file, cause.toString()), cause);
  }

  /** Returns the usable space on the file's file system, or -1 if unknown. */
  private static long freeBytes(Path file) {
    for (@Nullable Path at = file.toAbsolutePath(); at != null; at = at.getParent()) {
      if (Files.exists(at)) {
        try {
          return Files.getFileStore(at).getUsableSpace();
        } catch (IOException _) {
          return -1;
        }
      }
    }
    return -1;
  }

  /** Returns the error for a client whose request has failed with an exception of any type. */
  public static Rejection rejectionOf(Throwable cause) {
    return cause instanceof StorageException storage
        ? storage.failure().rejection()
        : new Rejection.Internal(String.valueOf(cause.getMessage()));
  }

  public boolean isDiskFull() {
    return failure instanceof StorageFailure.DiskFull;
  }

  public StorageFailure failure() {
    return failure;
  }
}
