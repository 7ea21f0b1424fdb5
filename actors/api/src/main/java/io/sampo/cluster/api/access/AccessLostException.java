package io.sampo.cluster.api.access;

/** The credentials of a running request are no longer valid. */
public final class AccessLostException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final boolean forbidden;

  AccessLostException(String text, boolean forbidden) {
    super(text, null, false, false);
    this.forbidden = forbidden;
  }

  /** Returns true if a new request would be forbidden, and false if it is unauthenticated. */
  public boolean isForbidden() {
    return forbidden;
  }
}
