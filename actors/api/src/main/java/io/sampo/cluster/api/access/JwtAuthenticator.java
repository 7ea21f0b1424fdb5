package io.sampo.cluster.api.access;

import com.auth0.jwt.JWT;
import com.auth0.jwt.JWTVerifier;
import com.auth0.jwt.algorithms.Algorithm;
import com.auth0.jwt.exceptions.IncorrectClaimException;
import com.auth0.jwt.exceptions.JWTDecodeException;
import com.auth0.jwt.exceptions.JWTVerificationException;
import com.auth0.jwt.exceptions.SignatureVerificationException;
import com.auth0.jwt.exceptions.TokenExpiredException;
import com.auth0.jwt.interfaces.DecodedJWT;
import io.sampo.runtime.Futures;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Verifies HS256 JWTs signed with a full-access API key. A token's claims may restrict the client's
 * access. Thread-safe.
 */
final class JwtAuthenticator {
  private static final int LEEWAY_SECONDS = 30;

  private static final String VALUE_EXISTS_FAILED = "Invalid JWT, stateful validation failed";

  private final List<JWTVerifier> verifiers;

  /** Creates a verifier that accepts tokens signed with any of the keys. */
  JwtAuthenticator(Collection<String> keys) {
    verifiers = keys.stream().map(JwtAuthenticator::verifier).toList();
  }

  /** Builds a verifier that ignores the {@code iat} claim, which restricts nothing. */
  private static JWTVerifier verifier(String key) {
    return JWT.require(Algorithm.HMAC256(key))
        .acceptLeeway(LEEWAY_SECONDS)
        .ignoreIssuedAt()
        .build();
  }

  CompletionStage<AuthResult> authenticate(String token, JwtValueExistsClaimValidator existence) {
    DecodedJWT verified;
    try {
      verified = verify(JWT.decode(token));
    } catch (SignatureVerificationException _) {
      return done(new AuthResult.Rejected("InvalidSignature"));
    } catch (TokenExpiredException _) {
      return done(new AuthResult.Rejected("ExpiredSignature"));
    } catch (IncorrectClaimException _) {
      return done(new AuthResult.Rejected("ImmatureSignature")); // only `nbf` is checked this way
    } catch (RuntimeException _) {
      // The library also throws unrelated runtime exceptions, for example for a huge `exp`.
      return done(AuthResult.WRONG_KEY);
    }
    return switch (JwtAccessClaims.of(verified)) {
      case JwtAccessClaims.Invalid(var text) -> done(new AuthResult.Unauthenticated(text));
      case JwtAccessClaims.Valid(var rights, var condition) when condition == null ->
          done(new AuthResult.Authenticated(rights, verified.getSubject()));
      case JwtAccessClaims.Valid(var rights, var condition) ->
          existence
              .exists(condition.collection(), condition.filter())
              .handle((isThere, failure) -> {
                if (failure != null) {
                  return isMissingCollection(failure)
                      ? new AuthResult.Rejected(VALUE_EXISTS_FAILED)
                      : new AuthResult.LookupFailed(failure);
                }
                return isThere
                    ? new AuthResult.Authenticated(rights, verified.getSubject())
                    : new AuthResult.Unauthenticated(VALUE_EXISTS_FAILED);
              });
    };
  }

  private static boolean isMissingCollection(Throwable failure) {
    return Futures.cause(failure) instanceof RejectedException rejected
        && rejected.rejection() instanceof Rejection.NotFound;
  }

  private DecodedJWT verify(DecodedJWT token) {
    JWTVerificationException failure = new JWTDecodeException("there is no key");
    for (var verifier : verifiers) {
      try {
        return verifier.verify(token);
      } catch (SignatureVerificationException e) {
        failure = e; // try the next key
      }
    }
    throw failure;
  }

  private static CompletionStage<AuthResult> done(AuthResult verdict) {
    return CompletableFuture.completedFuture(verdict);
  }
}
