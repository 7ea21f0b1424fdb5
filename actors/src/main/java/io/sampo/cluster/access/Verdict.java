package io.sampo.cluster.access;

/** Whether a client is let in by what it shows. */
public sealed interface Verdict {
  /** It shows nothing. */
  Verdict WITHOUT_KEY = new Unknown("Must provide an API key or an Authorization bearer token");

  /** It shows what is not known here. */
  Verdict WRONG_KEY = new Unknown("Invalid API key or JWT");

  /** It is, with these rights. */
  record Admitted(Rights rights) implements Verdict {}

  /** Nobody knows who it is; the text is one that clients know. */
  record Unknown(String text) implements Verdict {}

  /** It shows a token that does not hold, or not any more. */
  record Rejected(String text) implements Verdict {}

  /** The token could not be checked, because its {@code value_exists} lookup failed. */
  record LookupFailed(Throwable failure) implements Verdict {}
}
