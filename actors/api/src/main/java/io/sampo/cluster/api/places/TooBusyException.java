package io.sampo.cluster.api.places;

/** A request got no place. Nothing was done, and the client may repeat it. */
public final class TooBusyException extends RuntimeException {
  private static final long serialVersionUID = 1;

  TooBusyException(int limit) {
    super(
        "Too many requests at a time (limit: " + limit + "), try again a little later",
        null,
        false,
        false);
  }
}
