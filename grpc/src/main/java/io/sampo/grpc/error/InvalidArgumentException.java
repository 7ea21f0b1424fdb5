package io.sampo.grpc.error;

/**
 * An invalid request, detected before it is executed. The client gets INVALID_ARGUMENT with the
 * message as it is. The exception has no stack trace.
 */
public final class InvalidArgumentException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public InvalidArgumentException(String text) {
    super(text, null, false, false);
  }

  public String text() {
    return String.valueOf(getMessage());
  }
}
