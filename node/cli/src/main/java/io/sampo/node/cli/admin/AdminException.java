package io.sampo.node.cli.admin;

import java.time.Duration;

/**
 * Thrown when a REST request or an administrative operation fails. The message is shown to the
 * operator.
 */
public final class AdminException extends Exception {
  private static final long serialVersionUID = 1;

  /** The cause of a failure. */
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

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
