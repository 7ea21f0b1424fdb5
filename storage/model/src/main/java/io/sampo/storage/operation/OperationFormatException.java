package io.sampo.storage.operation;

/** Thrown when a logged operation is malformed or in a format that this release does not know. */
public final class OperationFormatException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  OperationFormatException(String problem) {
    super(problem);
  }
}
