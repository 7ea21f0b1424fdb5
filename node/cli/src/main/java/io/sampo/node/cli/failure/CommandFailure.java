package io.sampo.node.cli.failure;

import java.io.EOFException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;

/** Ends a command with an error message, a hint about what to do next, and an exit code. */
public final class CommandFailure extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final CommandExitCode exit;
  private final String hint;

  public CommandFailure(CommandExitCode exit, String message, String hint) {
    super(message);
    this.exit = exit;
    this.hint = hint;
  }

  /** Reports an invalid option, variable or file. */
  public static CommandFailure usage(String message, String hint) {
    return new CommandFailure(CommandExitCode.USAGE, message, hint);
  }

  public static CommandFailure failed(String message, String hint) {
    return new CommandFailure(CommandExitCode.FAILED, message, hint);
  }

  /** Describes a failure of the file system, or of a library that reads or writes a file. */
  public static CommandFailure ofFile(String subject, Exception failure, String hint) {
    return usage(subject + ": " + reason(failure), hint);
  }

  public static String reason(Throwable failure) {
    return switch (failure) {
      case NoSuchFileException _ -> "no such file or folder";
      case AccessDeniedException _ -> "permission denied";
      case EOFException _ -> "the file ends too early";
      case UncheckedIOException e -> reason(Objects.requireNonNull(e.getCause()));
      default -> Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    };
  }

  public CommandExitCode exit() {
    return exit;
  }

  public String hint() {
    return hint;
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
