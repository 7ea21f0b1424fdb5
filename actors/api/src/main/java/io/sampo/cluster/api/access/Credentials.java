package io.sampo.cluster.api.access;

import com.auth0.jwt.JWT;
import com.auth0.jwt.exceptions.JWTDecodeException;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The unverified credentials that a client presented, as recorded in the audit log.
 *
 * @param subject the JWT's {@code subject} claim, or else its {@code sub} claim
 */
public record Credentials(Kind kind, @Nullable String subject) {
  public enum Kind {
    NOTHING,
    API_KEY,
    TOKEN
  }

  private static final String BEARER = "Bearer ";

  /** Reads the credentials from the request headers. */
  public static Credentials in(Function<String, Optional<String>> headers) {
    return secretIn(headers).map(Credentials::of).orElse(new Credentials(Kind.NOTHING, null));
  }

  /** Extracts the raw key or token. Authorization schemes other than {@code Bearer} are ignored. */
  static Optional<String> secretIn(Function<String, Optional<String>> headers) {
    return headers
        .apply("api-key")
        .or(() ->
            headers
                .apply("authorization")
                .filter(value -> value.startsWith(BEARER))
                .map(value -> value.substring(BEARER.length())));
  }

  private static Credentials of(String secret) {
    try {
      var token = JWT.decode(secret);
      var subject = token.getClaim("subject").asString();
      return new Credentials(Kind.TOKEN, subject == null ? token.getSubject() : subject);
    } catch (JWTDecodeException _) {
      return new Credentials(Kind.API_KEY, null);
    } catch (RuntimeException _) {
      // The JWT library cannot represent this token's claims, such as `null` or a huge `exp`.
      return new Credentials(Kind.TOKEN, null);
    }
  }
}
