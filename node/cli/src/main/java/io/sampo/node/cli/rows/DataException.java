package io.sampo.node.cli.rows;

import java.io.EOFException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;

/**
 * Thrown when files cannot be read, written or mapped to points. The user sees the message and the
 * hint.
 */
public final class DataException extends Exception {
  private static final long serialVersionUID = 1;

  private final String hint;

  public DataException(String message, String hint) {
    super(message);
    this.hint = hint;
  }

  /** Describes a failure of the file system or of a library. */
  public static DataException of(String subject, Exception failure, String hint) {
    return new DataException(subject + ": " + reason(failure), hint);
  }

  static String reason(Throwable failure) {
    return switch (failure) {
      case NoSuchFileException _ -> "no such file or folder";
      case AccessDeniedException _ -> "permission denied";
      case EOFException _ -> "the file ends too early";
      case UncheckedIOException e -> reason(Objects.requireNonNull(e.getCause()));
      default -> Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    };
  }

  public String hint() {
    return hint;
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
