package io.sampo.cluster.api.access;

import org.jspecify.annotations.Nullable;

public sealed interface AuthResult {
  /** The client sent no credentials. */
  AuthResult WITHOUT_KEY =
      new Unauthenticated("Must provide an API key or an Authorization bearer token");

  /** The client sent an unknown key or a malformed token. */
  AuthResult WRONG_KEY = new Unauthenticated("Invalid API key or JWT");

  /**
   * The client is authenticated with these rights.
   *
   * @param subject the {@code sub} claim of its token, or {@code null}
   */
  record Authenticated(Rights rights, @Nullable String subject) implements AuthResult {
    public Authenticated(Rights rights) {
      this(rights, null);
    }
  }

  /** The client is not authenticated. The message matches Qdrant's. */
  record Unauthenticated(String text) implements AuthResult {}

  /** The token is well-formed but rejected, or a client without a key is not admitted. */
  record Rejected(String text) implements AuthResult {}

  /** The node has no metadata yet, or the token's {@code value_exists} lookup failed. */
  record LookupFailed(Throwable failure) implements AuthResult {}
}
