package io.sampo.extreme;

import io.grpc.Status;

/**
 * How a request ended.
 *
 * @param status the HTTP status or gRPC code
 * @param text the error message, if any
 */
record Outcome(Kind kind, String status, String text) {
  enum Kind {
    SUCCEEDED,
    /** An error that tells the client what to do: fix the request, or try again later. */
    REJECTED,
    /** The status was sent, but the body broke off. */
    TRUNCATED,
    /** An internal error, a lost connection or no response. */
    FAILED
  }

  static Outcome ofHttp(int status, boolean hasRetryAfter, String text) {
    boolean isExplained =
        status < 500 || status == 501 || status == 507 || (status == 503 && hasRetryAfter);
    var error = isExplained ? Kind.REJECTED : Kind.FAILED;
    return new Outcome(status < 300 ? Kind.SUCCEEDED : error, Integer.toString(status), text);
  }

  static Outcome ofGrpc(Status status, boolean hasRetryAfter) {
    var kind =
        switch (status.getCode()) {
          case OK -> Kind.SUCCEEDED;
          case INTERNAL, UNKNOWN, DATA_LOSS, CANCELLED, ABORTED -> Kind.FAILED;
          case UNAVAILABLE -> hasRetryAfter ? Kind.REJECTED : Kind.FAILED;
          default -> Kind.REJECTED;
        };
    return new Outcome(kind, status.getCode().name(), String.valueOf(status.getDescription()));
  }

  static Outcome noResponse(Throwable cause) {
    return new Outcome(Kind.FAILED, "no response", cause.toString());
  }

  static Outcome truncated(Throwable cause) {
    return new Outcome(Kind.TRUNCATED, "truncated", cause.toString());
  }

  boolean succeeded() {
    return kind == Kind.SUCCEEDED;
  }
}
