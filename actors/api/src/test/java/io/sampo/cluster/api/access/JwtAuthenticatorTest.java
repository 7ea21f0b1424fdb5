package io.sampo.cluster.api.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.auth0.jwt.JWT;
import com.auth0.jwt.algorithms.Algorithm;
import io.sampo.cluster.api.access.Rights.Level;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardKey;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JwtAuthenticatorTest {
  private static final ApiKeyAuthenticator KEYS =
      ApiKeyAuthenticator.of(List.of("full", "next"), Optional.of("reader"), true);
  private static final AuthResult EXPIRED = new AuthResult.Rejected("ExpiredSignature");

  /** Looks up points in {@code users}, the only collection that exists. */
  private static final JwtValueExistsClaimValidator USERS =
      (collection, filter) ->
          collection.equals("users")
              ? CompletableFuture.completedFuture(
                  filter.equals(
                      Filter.must(
                          Condition.Field.match("name", new Condition.Match.Keyword("ann")),
                          Condition.Field.match("age", new Condition.Match.Int(7)))))
              : CompletableFuture.failedFuture(
                  new RejectedException(Rejection.NotFound.collection(collection)));

  private static String token(String key, String claims) {
    // Not the library's builder, which rejects integers above the signed 64-bit range.
    var body = base64("{\"alg\": \"HS256\"}") + "." + base64(claims);
    var signature = Algorithm.HMAC256(key).sign(body.getBytes(StandardCharsets.UTF_8));
    return body + "." + Base64.getUrlEncoder().withoutPadding().encodeToString(signature);
  }

  private static AuthResult judge(String token) {
    return KEYS.authenticate(
            Credentials.secretIn(
                name -> Optional.of("Bearer " + token).filter(_ -> name.equals("authorization"))),
            USERS)
        .toCompletableFuture()
        .join();
  }

  @Test
  void aTokenSignedWithAFullKeyGrantsItsClaims() {
    assertThat(judge(token("full", "{}"))).isEqualTo(new AuthResult.Authenticated(Rights.ALL));
    assertThat(judge(token("next", "{\"access\": \"m\", \"sub\": \"ann\"}")))
        .isEqualTo(new AuthResult.Authenticated(Rights.ALL, "ann"));
    assertThat(judge(token("full", "{\"access\": \"r\", \"iat\": 99999999999}")))
        .isEqualTo(new AuthResult.Authenticated(Rights.READ));
    assertThat(
            judge(
                token(
                    "full",
                    """
                    {"access": [{"collection": "a", "access": "r"},
                      {"collection": "b", "access": "rw"}, {"collection": "c", "access": "prw"}]}
                    """)))
        .isEqualTo(
            new AuthResult.Authenticated(
                new Rights.PerCollection(
                    Map.of("a", Level.READ, "b", Level.ALL, "c", Level.POINTS), Map.of())));
  }

  @Test
  void anEntryCanBeBoundToShardKeys() {
    var claims =
        """
        {"access": [{"collection": "a", "access": "kr", "shard_keys": ["7", 7, 7]},
          {"collection": "b", "access": "krw", "shard_keys": [18446744073709551615]}]}
        """;
    assertThat(judge(token("full", claims)))
        .isEqualTo(
            new AuthResult.Authenticated(
                new Rights.PerCollection(
                    Map.of("a", Level.READ, "b", Level.POINTS),
                    Map.of(
                        "a", Set.of(new ShardKey.Name("7"), new ShardKey.Num(7)),
                        "b", Set.of(new ShardKey.Num(-1))))));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'kr'",
        "'krw', 'shard_keys': null",
        "'krw', 'shard_keys': []",
        "'krw', 'shard_keys': 'a'",
        "'krw', 'shard_keys': ['a', null]",
        "'krw', 'shard_keys': [-1]",
        "'krw', 'shard_keys': [1.5]",
        "'krw', 'shard_keys': [18446744073709551616]",
        "'r', 'shard_keys': ['a']",
        "'prw', 'shard_keys': ['a']",
        "'rw', 'shard_keys': []",
        "'r', 'shard_keys ': ['a']"
      })
  void aMalformedBindingNeverGrantsTheWholeCollection(String access) {
    var claims = "{'access': [{'collection': 'a', 'access': " + access + "}]}";
    assertThat(judge(token("full", claims.replace('\'', '"'))))
        .isInstanceOfSatisfying(
            AuthResult.Unauthenticated.class,
            result -> assertThat(result.text()).startsWith("access[0].").contains("shard_keys"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"acess", "Access", "scope"})
  void unknownClaimNeedsAnAccessClaimBesideIt(String name) {
    assertThat(judge(token("full", "{\"%s\": \"r\"}".formatted(name))))
        .isInstanceOfSatisfying(
            AuthResult.Unauthenticated.class,
            result -> assertThat(result.text()).contains(name, "'access'"));
    assertThat(judge(token("full", "{\"%s\": \"r\", \"access\": null}".formatted(name))))
        .isInstanceOf(AuthResult.Unauthenticated.class);
    assertThat(judge(token("full", "{\"%s\": \"m\", \"access\": \"r\"}".formatted(name))))
        .isEqualTo(new AuthResult.Authenticated(Rights.READ));
  }

  @Test
  void anAccessOfNullGrantsNothing() {
    assertThat(judge(token("full", "{\"access\": null}")))
        .isInstanceOfSatisfying(
            AuthResult.Unauthenticated.class,
            result -> assertThat(result.text()).contains("'access'", "null"));
  }

  @ParameterizedTest
  @CsvSource({
    "value_exist, value_exists",
    "valueExists, value_exists",
    "values_exits, value_exists",
    "EXP, exp",
    "expires, exp",
    "expires_at, exp",
    "notBefore, nbf",
    "shard_keys, shard_keys",
    "shardKey, shard_keys"
  })
  void aMisspelledRestrictionIsRefusedBesideAnyAccess(String name, String meant) {
    for (var access : List.of("'m'", "'r'", "[{'collection': 'a', 'access': 'r'}]")) {
      var claims = "{'access': %s, '%s': 1}".formatted(access, name);
      assertThat(judge(token("full", claims.replace('\'', '"'))))
          .isInstanceOfSatisfying(
              AuthResult.Unauthenticated.class,
              result -> assertThat(result.text()).contains("'" + name + "'", "'" + meant + "'"));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'r', 'ext': {}, 'cnf': {}, 'value': 1, 'value_list': [], 'shared': true, 'experiment': 1",
        "'r', 'exp': 99999999999, 'expires_at': 'never'",
        "'r', 'exp': null, 'value_exists': null, 'value_exist': null",
        "[{'collection': 'a', 'access': 'kr', 'shard_keys': ['t']}], 'shard_key': 't'"
      })
  void otherClaimsAreAcceptedBesideAnAccess(String rest) {
    assertThat(judge(token("full", ("{'access': " + rest + "}").replace('\'', '"'))))
        .isInstanceOf(AuthResult.Authenticated.class);
  }

  @Test
  void registeredClaimsNeedNoAccessClaim() {
    var claims =
        """
        {"iss": "a", "sub": "b", "aud": "c", "exp": 99999999999, "nbf": 1, "iat": 1, "jti": "d", "subject": "e"}
        """;
    assertThat(judge(token("full", claims)))
        .isEqualTo(new AuthResult.Authenticated(Rights.ALL, "b"));
  }

  @Test
  void tokensSignedWithOtherKeysAreRejected() {
    assertThat(judge(token("reader", "{}"))).isEqualTo(new AuthResult.Rejected("InvalidSignature"));
    assertThat(judge(token("guess", "{}"))).isEqualTo(new AuthResult.Rejected("InvalidSignature"));
    var unsigned = JWT.create().withPayload("{}").sign(Algorithm.none());
    assertThat(judge(unsigned)).isEqualTo(AuthResult.WRONG_KEY);
    assertThat(judge("a.b.c")).isEqualTo(AuthResult.WRONG_KEY);
    assertThat(judge("guess")).isEqualTo(AuthResult.WRONG_KEY);
    var closed = ApiKeyAuthenticator.of(List.of("full"), Optional.empty(), false);
    assertThat(
            closed
                .authenticate(Optional.of(token("full", "{}")), USERS)
                .toCompletableFuture()
                .join())
        .isEqualTo(AuthResult.WRONG_KEY);
  }

  @Test
  void tokenBeginsHalfAMinuteBeforeItsTime() {
    long now = Instant.now().getEpochSecond();
    assertThat(judge(token("full", "{\"nbf\": " + (now + 20) + "}")))
        .isEqualTo(new AuthResult.Authenticated(Rights.ALL));
    assertThat(judge(token("full", "{\"nbf\": " + (now + 86_400) + "}")))
        .isEqualTo(new AuthResult.Rejected("ImmatureSignature"));
  }

  @Test
  void aTokenEndsHalfAMinuteAfterItsTime() {
    long now = Instant.now().getEpochSecond();
    assertThat(judge(token("full", "{\"exp\": " + (now + 600) + "}")))
        .isEqualTo(new AuthResult.Authenticated(Rights.ALL));
    assertThat(judge(token("full", "{\"exp\": " + (now - 5) + "}")))
        .isEqualTo(new AuthResult.Authenticated(Rights.ALL));
    assertThat(judge(token("full", "{\"exp\": " + (now - 600) + "}"))).isEqualTo(EXPIRED);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"access\": \"w\"}",
        "{\"access\": 1}",
        "{\"access\": {}}",
        "{\"access\": [\"a\"]}",
        "{\"access\": [{\"collection\": \"a\"}]}",
        "{\"access\": [{\"collection\": 1, \"access\": \"r\"}]}",
        "{\"sub\": 1}",
        "{\"exp\": \"soon\"}",
        "{\"value_exists\": \"users\"}",
        "{\"value_exists\": {\"collection\": \"users\", \"matches\": [{\"key\": \"a\"}]}}",
        "{\"value_exists\": {\"collection\": \"users\", \"matches\": [{\"value\": 1}]}}"
      })
  void claimsOfAWrongShapeAllowNothing(String claims) {
    assertThat(judge(token("full", claims))).isEqualTo(AuthResult.WRONG_KEY);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"null", "[]", "7", "", "{\"exp\": 9223372036854775807}", "{\"iat\": -9e18}"})
  void unreadableClaimsAreRejectedAndCanBeAudited(String claims) {
    for (var header : List.of("{\"alg\": \"HS256\"}", "null", "{}")) {
      var token = base64(header) + "." + base64(claims) + "." + base64("signature");

      assertThat(judge(token))
          .isIn(AuthResult.WRONG_KEY, new AuthResult.Rejected("InvalidSignature"));
      assertThat(Credentials.in(_ -> Optional.of(token)).subject()).isNull();
    }
  }

  private static String base64(String text) {
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void entriesThatCannotHoldAreNamed() {
    assertThat(
            judge(
                token(
                    "full",
                    """
                    {"access": [{"collection": "a", "access": "r"},
                      {"collection": "a", "access": "rw"}]}
                    """)))
        .isEqualTo(
            new AuthResult.Unauthenticated(
                "access[1].collection: Collection name should be unique"));
    assertThat(
            judge(
                token(
                    "full",
                    """
                    {"access": [{"collection": "a", "access": "r", "payload": {"k": 1}}]}
                    """)))
        .isEqualTo(
            new AuthResult.Unauthenticated(
                "access[0].payload: The 'payload' constraint is deprecated and should not be used"));
  }

  @ParameterizedTest
  @CsvSource({"users, 7, true", "users, 8, false", "nobody, 7, false"})
  void aTokenMayHoldAsLongAsAPointIsThere(String collection, int age, boolean holds) {
    var verdict =
        judge(
            token(
                "full",
                """
                {"access": "r", "value_exists": {"collection": "%s",
                  "matches": [{"key": "name", "value": "ann"}, {"key": "age", "value": %d}]}}
                """
                    .formatted(collection, age)));
    var text = "Invalid JWT, stateful validation failed";
    if (holds) {
      assertThat(verdict).isEqualTo(new AuthResult.Authenticated(Rights.READ));
    } else {
      assertThat(verdict)
          .isEqualTo(
              collection.equals("users")
                  ? new AuthResult.Unauthenticated(text)
                  : new AuthResult.Rejected(text));
    }
  }

  @Test
  void failedLookupIsNotAnInvalidToken() {
    var failure = new RejectedException(new Rejection.ShardUnavailable("no replica is active"));
    var token = token("full", "{\"value_exists\": {\"collection\": \"users\", \"matches\": []}}");

    var verdict =
        KEYS.authenticate(Optional.of(token), (_, _) -> CompletableFuture.failedFuture(failure));

    assertThat(verdict.toCompletableFuture().join())
        .isEqualTo(new AuthResult.LookupFailed(failure));
  }
}
