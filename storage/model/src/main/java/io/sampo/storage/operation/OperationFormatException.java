package io.sampo.storage.operation;

/** Thrown when a logged operation is malformed or in a format that this release does not know. */
public final class OperationFormatException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient Problem problem;

  OperationFormatException(Problem problem) {
    super(problem.describe());
    this.problem = problem;
  }

  public Problem problem() {
    return problem;
  }

  public sealed interface Problem {
    record UnknownVersion(int version) implements Problem {}

    /** A type or enum code is unknown. */
    record UnknownCode(String what, int code) implements Problem {}

    /** The input ends early, or contains an impossible length. */
    record Truncated(String what) implements Problem {}

    /** Bytes are left over after the operation. */
    record TrailingBytes(int count) implements Problem {}

    /** A string in the logged operation is not valid UTF-8. */
    record NotText() implements Problem {}

    /** Returns a one-line description for logs. */
    default String describe() {
      return switch (this) {
        case UnknownVersion(var version) ->
            "operation format %d is not known to this build".formatted(version);
        case UnknownCode(var what, var code) -> "unknown %s code %d".formatted(what, code);
        case Truncated(var what) -> "operation ends within its %s".formatted(what);
        case TrailingBytes(var count) -> "%d bytes after the end of the operation".formatted(count);
        case NotText() -> "a text of the operation is not UTF-8";
      };
    }
  }
}
