package io.sampo.node.cli.admin;

import io.sampo.node.cli.failure.CommandExitCode;
import io.sampo.node.cli.failure.CommandFailure;
import java.time.Duration;
import java.util.List;

/**
 * Thrown when a REST request or an administrative operation fails. The message is shown to the
 * operator.
 */
public final class AdminException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** The cause of a failure, with the exit code and the hint of a command that it ends. */
  public enum Kind {
    /** No working peer was reached, so the request had no effect. */
    UNREACHABLE,
    /** The TLS handshake failed. */
    TLS,
    /** The connection closed before the response. The request may have had an effect. */
    DISCONNECTED,
    /** The response did not arrive in time. The request may have had an effect. */
    REQUEST_TIMEOUT,
    /** The response does not have the format of the REST API. */
    BAD_RESPONSE,
    /** The API key is missing, wrong or lacks the permission. */
    DENIED,
    /** The collection or backup does not exist. */
    NOT_FOUND,
    /** The request is invalid in the current state of the cluster. */
    REJECTED,
    /** Changes after a cursor can no longer be read. */
    GONE,
    /** The server failed or is overloaded. */
    UNAVAILABLE,
    /** The server rejected the request for now, because of a rate limit or a lack of memory. */
    THROTTLED,
    /** The request or its response exceeds a size limit. */
    TOO_LARGE,
    /** The operation was cancelled on the server before it finished. */
    ABORTED,
    /** The operation did not finish in time, and may still be running on the server. */
    OPERATION_TIMEOUT;

    /** Returns true if the same request may succeed later. */
    public boolean isTransient() {
      return switch (this) {
        case UNREACHABLE, DISCONNECTED, REQUEST_TIMEOUT, UNAVAILABLE, THROTTLED -> true;
        case TLS,
            BAD_RESPONSE,
            DENIED,
            NOT_FOUND,
            REJECTED,
            GONE,
            TOO_LARGE,
            ABORTED,
            OPERATION_TIMEOUT ->
            false;
      };
    }

    private boolean leavesOutcomeOpen() {
      return this == UNREACHABLE || this == DISCONNECTED || exit() == CommandExitCode.TIMEOUT;
    }

    public CommandExitCode exit() {
      return switch (this) {
        case UNREACHABLE, TLS, DISCONNECTED, BAD_RESPONSE -> CommandExitCode.UNREACHABLE;
        case DENIED -> CommandExitCode.DENIED;
        case GONE -> CommandExitCode.GONE;
        case REQUEST_TIMEOUT, OPERATION_TIMEOUT -> CommandExitCode.TIMEOUT;
        case NOT_FOUND, REJECTED, UNAVAILABLE, THROTTLED, TOO_LARGE, ABORTED ->
            CommandExitCode.FAILED;
      };
    }

    public String hint() {
      return switch (this) {
        case UNREACHABLE -> "Check that the server is running, or name another peer with --url.";
        case TLS ->
            "Check the scheme and host in --url. A private CA needs --ca-cert, and mutual TLS needs"
                + " --client-cert and --client-key.";
        case DISCONNECTED, BAD_RESPONSE ->
            "Check that --url names the REST port. TLS needs https://, and mutual TLS needs"
                + " --client-cert and --client-key.";
        case DENIED ->
            "Pass a key, or an unexpired token that allows this, with --api-key-file, SAMPO_API_KEY"
                + " or --api-key.";
        case REQUEST_TIMEOUT -> "Raise --request-timeout, or name another peer with --url.";
        case OPERATION_TIMEOUT -> "Raise --timeout.";
        case NOT_FOUND ->
            "'sampo status' lists collections, and 'sampo backup list' lists backups.";
        case REJECTED, UNAVAILABLE ->
            "'sampo status' shows the peers, running operations and problems.";
        case GONE -> "Discard the copy and the cursor file, and run the command again with --scan.";
        case THROTTLED -> "Wait until the server is less busy, or raise its rate limits.";
        case TOO_LARGE ->
            "Check the server's heap, and the size limits of the server and any proxy.";
        case ABORTED -> "The server's log has the details. Run the command again to resume.";
      };
    }
  }

  private final Kind kind;
  private final Duration retryAfter;

  public AdminException(Kind kind, String message) {
    this(kind, message, Duration.ZERO);
  }

  AdminException(Kind kind, String message, Duration retryAfter) {
    super(message);
    this.kind = kind;
    this.retryAfter = retryAfter;
  }

  /** Returns how long the server has asked to wait before a retry, or zero. */
  Duration retryAfter() {
    return retryAfter;
  }

  public Kind kind() {
    return kind;
  }

  /** Throws this again, unless it is of a kind that the caller handles. */
  public void throwUnless(Kind... handled) {
    if (!List.of(handled).contains(kind)) {
      throw this;
    }
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }

  public CommandFailure toFailure() {
    return new CommandFailure(kind.exit(), getMessage(), kind.hint());
  }

  /** Converts a failure of an operation, with a hint for the case that the server still runs it. */
  public CommandFailure toFailure(String ifUnfinished) {
    return new CommandFailure(
        kind.exit(), getMessage(), kind.leavesOutcomeOpen() ? ifUnfinished : kind.hint());
  }
}
