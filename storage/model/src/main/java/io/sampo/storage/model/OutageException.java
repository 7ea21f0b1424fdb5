package io.sampo.storage.model;

/** Thrown if another process has not served a request, which is no bug of this one. */
public abstract class OutageException extends RuntimeException {
  private static final long serialVersionUID = 1;

  protected OutageException(String reason) {
    super(reason);
  }
}
