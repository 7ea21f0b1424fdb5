package io.sampo.storage.journal;

/**
 * Thrown when the WAL rejects an atomic write because the write itself is invalid. Other writes are
 * unaffected.
 */
final class RejectedWriteException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  RejectedWriteException(String message) {
    super(message);
  }

  RejectedWriteException(String message, Throwable cause) {
    super(message, cause);
  }
}
