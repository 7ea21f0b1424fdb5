package io.sampo.cluster.access;

/** The result of authenticating a client. */
public sealed interface Verdict {
  /** The client sent no credentials. */
  Verdict WITHOUT_KEY = new Unknown("Must provide an API key or an Authorization bearer token");

  /** The client sent an unknown key or a malformed token. */
  Verdict WRONG_KEY = new Unknown("Invalid API key or JWT");

  /** The client is authenticated with these rights. */
  record Admitted(Rights rights) implements Verdict {}

  /** The client is not authenticated. The message matches Qdrant's. */
  record Unknown(String text) implements Verdict {}

  /** The token is well-formed but rejected, for example because it has expired. */
  record Rejected(String text) implements Verdict {}

  /** The token could not be checked, because its {@code value_exists} lookup failed. */
  record LookupFailed(Throwable failure) implements Verdict {}
}
