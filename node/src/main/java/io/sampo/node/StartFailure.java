package io.sampo.node;

import org.jspecify.annotations.Nullable;

/** A startup failure, with a one-line reason for the operator and the exit code. */
final class StartFailure extends Exception {
  private static final long serialVersionUID = 1L;

  private final ExitCode exitCode;

  StartFailure(String reason) {
    super(reason);
    exitCode = ExitCode.FAILED;
  }

  StartFailure(String reason, Throwable cause) {
    super(reason, cause);
    exitCode = ExitCode.FAILED;
  }

  private StartFailure(String reason, @Nullable Throwable cause, ExitCode exitCode) {
    super(reason, cause);
    this.exitCode = exitCode;
  }

  /**
   * Creates the exception for a failure to join the cluster or to start Raft. Such failures have
   * their own exit code.
   */
  static StartFailure consensus(String reason) {
    return new StartFailure(reason, null, ExitCode.CONSENSUS);
  }

  /** Creates a consensus failure with its cause. */
  static StartFailure consensus(String reason, Throwable cause) {
    return new StartFailure(reason, cause, ExitCode.CONSENSUS);
  }

  /** Creates a failure to recover a snapshot given on the command line. */
  static StartFailure snapshot(String reason) {
    return new StartFailure(reason, null, ExitCode.SNAPSHOT);
  }

  /**
   * Returns the reason on one line. Consensus failures have the same prefix as in Qdrant, so that
   * existing log searches find them.
   */
  String reason() {
    return switch (exitCode) {
      case CONSENSUS -> "Can't initialize consensus: " + getMessage();
      case STOPPED, FAILED, USAGE, SNAPSHOT -> String.valueOf(getMessage());
    };
  }

  ExitCode exitCode() {
    return exitCode;
  }
}
