package io.sampo.node.startup;

import org.jspecify.annotations.Nullable;

/** A startup failure, with a one-line reason for the operator and the exit code. */
public final class StartFailure extends Exception {
  private static final long serialVersionUID = 1L;

  private final ExitCode exitCode;

  public StartFailure(String reason) {
    this(reason, null, ExitCode.FAILED);
  }

  public StartFailure(String reason, Throwable cause) {
    this(reason, cause, ExitCode.FAILED);
  }

  private StartFailure(String reason, @Nullable Throwable cause, ExitCode exitCode) {
    super(reason, cause);
    this.exitCode = exitCode;
  }

  /**
   * Creates the exception for a failure to join the cluster or to start Raft. Such failures have
   * their own exit code.
   */
  public static StartFailure consensus(String reason) {
    return new StartFailure(reason, null, ExitCode.CONSENSUS);
  }

  /** Creates a consensus failure with its cause. */
  public static StartFailure consensus(String reason, Throwable cause) {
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
  public String reason() {
    return switch (exitCode) {
      case CONSENSUS -> "Can't initialize consensus: " + getMessage();
      case STOPPED, FAILED, USAGE, SNAPSHOT -> String.valueOf(getMessage());
    };
  }

  public ExitCode exitCode() {
    return exitCode;
  }
}
