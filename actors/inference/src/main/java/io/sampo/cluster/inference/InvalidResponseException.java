package io.sampo.cluster.inference;

/** A successful response of a model server has the wrong content. The message quotes none of it. */
final class InvalidResponseException extends RuntimeException {
  private static final long serialVersionUID = 1;

  InvalidResponseException(String message) {
    super(message, null, false, false);
  }
}
