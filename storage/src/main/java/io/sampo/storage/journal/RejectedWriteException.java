package io.sampo.storage.journal;

/** An atomic write is invalid, regardless of the disk's state. Other writes are unaffected. */
final class RejectedWriteException extends Exception {
  private static final long serialVersionUID = 1L;

  RejectedWriteException(String message) {
    super(message);
  }

  RejectedWriteException(String message, Throwable cause) {
    super(message, cause);
  }
}
