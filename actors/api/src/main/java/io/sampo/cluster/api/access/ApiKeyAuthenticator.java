package io.sampo.cluster.api.access;

import io.sampo.storage.hash.Sha256;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates clients by API key or by a JWT signed with one. To prevent timing attacks, it
 * compares digests in constant time and always checks every key. Thread-safe.
 */
public final class ApiKeyAuthenticator {
  /** No keys: authentication is off and every client has full access. */
  public static final ApiKeyAuthenticator NONE = new ApiKeyAuthenticator(List.of(), null);

  private static final CompletionStage<AuthResult> ADMITTED =
      CompletableFuture.completedFuture(new AuthResult.Authenticated(Rights.ALL));

  private final List<Known> all;

  /** The JWT verifier, or {@code null} if JWTs are disabled. */
  private final @Nullable JwtAuthenticator tokens;

  private record Known(byte[] digest, Rights rights) {}

  private ApiKeyAuthenticator(List<Known> all, @Nullable JwtAuthenticator tokens) {
    this.all = List.copyOf(all);
    this.tokens = tokens;
  }

  /**
   * Creates an authenticator.
   *
   * @param full the keys that grant full access
   * @param readOnly the key that grants read-only access
   * @param tokens true to also accept JWTs signed with a full-access key
   */
  public static ApiKeyAuthenticator of(
      Collection<String> full, Optional<String> readOnly, boolean tokens) {
    var all = new ArrayList<Known>();
    full.forEach(key -> all.add(new Known(Sha256.hash(key), Rights.ALL)));
    readOnly.ifPresent(key -> all.add(new Known(Sha256.hash(key), Rights.READ)));
    return all.isEmpty()
        ? NONE
        : new ApiKeyAuthenticator(all, tokens ? new JwtAuthenticator(full) : null);
  }

  /** Returns true if clients may authenticate with a JWT. */
  public boolean acceptsJwts() {
    return tokens != null;
  }

  /** Returns true if authentication is required. */
  public boolean areRequired() {
    return !all.isEmpty();
  }

  /**
   * Authenticates a client.
   *
   * @param shown the key or token {@linkplain Credentials#secretIn in its headers}
   * @param existence checks that the point required by a JWT's {@code value_exists} claim exists
   */
  public CompletionStage<AuthResult> authenticate(
      Optional<String> shown, JwtValueExistsClaimValidator existence) {
    if (!areRequired()) {
      return ADMITTED;
    }
    if (shown.isEmpty()) {
      return CompletableFuture.completedFuture(AuthResult.WITHOUT_KEY);
    }
    var rights = rights(shown.get());
    if (rights != null) {
      return CompletableFuture.completedFuture(new AuthResult.Authenticated(rights));
    }
    return tokens == null
        ? CompletableFuture.completedFuture(AuthResult.WRONG_KEY)
        : tokens.authenticate(shown.get(), existence);
  }

  /** Returns Qdrant's name for how the client with these accepted headers was authenticated. */
  String authType(Function<String, Optional<String>> headers) {
    return Credentials.secretIn(headers)
        .filter(_ -> areRequired())
        .map(secret -> rights(secret) == null ? "Jwt" : "ApiKey")
        .orElse("None");
  }

  private @Nullable Rights rights(String key) {
    var digest = Sha256.hash(key);
    Rights rights = null;
    for (var known : all) {
      if (MessageDigest.isEqual(known.digest, digest) && !Rights.ALL.equals(rights)) {
        rights = known.rights;
      }
    }
    return rights;
  }

  /** Returns only the number of keys, so that it is safe to log. */
  @Override
  public String toString() {
    return all.size() + " keys";
  }
}
