package io.sampo.storage.io;

import io.sampo.storage.model.OutageException;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Carries a {@link StorageFailure}. Its factories are the one place that classifies I/O errors. */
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

  public static StorageException corrupt(Path file, long offsetBytes, String detail) {
    return new StorageException(new StorageFailure.Corrupt(file, offsetBytes, detail));
  }

  public static StorageException unavailable(Path file, String detail) {
    return new StorageException(new StorageFailure.Unavailable(file, detail));
  }

  /** Classifies an I/O error on {@code file}. One that is not known to mean damage is none. */
  public static StorageException of(Path file, IOException cause) {
    return of(file, cause, SystemError.OTHER);
  }

  private static StorageException of(Path file, Exception cause, SystemError ifUnknown) {
    return new StorageException(
        switch (SystemError.behind(cause).orElse(ifUnknown)) {
          case LOST -> new StorageFailure.Lost(file, cause.toString());
          case DISK_FULL -> new StorageFailure.DiskFull(file, freeBytes(file));
          case NAME_TOO_LONG, OTHER -> new StorageFailure.Unavailable(file, cause.toString());
        },
        cause);
  }

  /** Like {@link #of}, for bytes that must be there. If they are lost, the file is corrupt. */
  public static StorageException ofRead(Path file, long offsetBytes, IOException cause) {
    var detail = cause instanceof NoSuchFileException ? "the file is missing" : cause.toString();
    return isLoss(cause)
        ? new StorageException(new StorageFailure.Corrupt(file, offsetBytes, detail), cause)
        : of(file, cause);
  }

  /**
   * Returns true if the error means that a file is missing, or that its device has failed on it.
   */
  public static boolean isLoss(IOException error) {
    return SystemError.behind(error).equals(Optional.of(SystemError.LOST));
  }

  /**
   * Classifies an error of LevelDB, which reports damaged files in many ways. So it is damage,
   * unless an error of the OS is behind it.
   */
  public static StorageException ofLevelDb(Path folder, Exception cause) {
    return of(folder, cause, SystemError.LOST);
  }

  /** Returns the usable space on the file's file system, or -1 if unknown. */
  private static long freeBytes(Path file) {
    for (@Nullable Path at = file.toAbsolutePath(); at != null; at = at.getParent()) {
      if (Files.exists(at)) {
        return at.toFile().getUsableSpace();
      }
    }
    return -1;
  }

  /** Returns the error for a client whose request has failed with an exception of any type. */
  public static Rejection rejectionOf(Throwable cause) {
    var text = Objects.requireNonNullElseGet(cause.getMessage(), cause::toString);
    return switch (cause) {
      case RejectedException rejected -> rejected.rejection();
      case StorageException storage -> storage.failure().rejection();
      case OutageException _, TimeoutException _ -> new Rejection.Unavailable(text);
      default -> new Rejection.Internal(text);
    };
  }

  public boolean isDiskFull() {
    return failure instanceof StorageFailure.DiskFull;
  }

  public boolean isCorrupt() {
    return failure instanceof StorageFailure.Corrupt;
  }

  public boolean isDamage() {
    return isCorrupt() || failure instanceof StorageFailure.Lost;
  }

  /** Throws this unless it is damage. Call it before going on as if the file were lost. */
  public void throwUnlessDamage() {
    if (!isDamage()) {
      throw this;
    }
  }

  public StorageFailure failure() {
    return failure;
  }
}
