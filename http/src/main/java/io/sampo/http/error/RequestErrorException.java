package io.sampo.http.error;

/** Carries a {@link RequestError} out of a parser or through a future. Has no stack trace. */
public final class RequestErrorException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient RequestError fault;

  public RequestErrorException(RequestError fault) {
    super(fault.text(), null, false, false);
    this.fault = fault;
  }

  public RequestError fault() {
    return fault;
  }
}
