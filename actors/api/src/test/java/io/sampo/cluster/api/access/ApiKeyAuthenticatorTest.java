package io.sampo.cluster.api.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApiKeyAuthenticatorTest {
  private static final ApiKeyAuthenticator KEYS =
      ApiKeyAuthenticator.of(List.of("full", "next"), Optional.of("reader"), false);

  private static AuthResult judge(
      ApiKeyAuthenticator keys, @Nullable String apiKey, @Nullable String authorization) {
    return keys.authenticate(
            Credentials.secretIn(
                name -> Optional.ofNullable(name.equals("api-key") ? apiKey : authorization)),
            (_, _) -> CompletableFuture.failedFuture(new AssertionError("nothing to look for")))
        .toCompletableFuture()
        .join();
  }

  @ParameterizedTest
  @CsvSource({
    "full, , ALL",
    "next, , ALL",
    "reader, , READ",
    ", Bearer full, ALL",
    ", Bearer reader, READ",
    ", , WITHOUT_KEY",
    ", Basic full, WITHOUT_KEY",
    ", full, WITHOUT_KEY",
    ", Bearer ful, WRONG_KEY",
    "'', , WRONG_KEY",
    "'', Bearer full, WRONG_KEY",
    "Full, , WRONG_KEY",
    "fullfull, , WRONG_KEY"
  })
  void aClientIsJudgedByItsKey(String apiKey, String authorization, String expected) {
    assertThat(judge(KEYS, apiKey, authorization))
        .isEqualTo(
            switch (expected) {
              case "ALL" -> new AuthResult.Authenticated(Rights.ALL);
              case "READ" -> new AuthResult.Authenticated(Rights.READ);
              case "WITHOUT_KEY" -> AuthResult.WITHOUT_KEY;
              default -> AuthResult.WRONG_KEY;
            });
  }

  @Test
  void withoutKeysAllClientsAreAccepted() {
    var none = ApiKeyAuthenticator.of(List.of(), Optional.empty(), false);
    assertThat(none).isSameAs(ApiKeyAuthenticator.NONE);
    assertThat(judge(none, null, null)).isEqualTo(new AuthResult.Authenticated(Rights.ALL));
    assertThat(judge(none, "any", null)).isEqualTo(new AuthResult.Authenticated(Rights.ALL));
  }

  @Test
  void aReadOnlyKeyAloneAllowsNoWrites() {
    var keys = ApiKeyAuthenticator.of(List.of(), Optional.of("reader"), false);
    assertThat(judge(keys, null, null)).isEqualTo(AuthResult.WITHOUT_KEY);
    assertThat(judge(keys, "reader", null)).isEqualTo(new AuthResult.Authenticated(Rights.READ));
  }

  @Test
  void aKeyConfiguredAsBothGrantsFullAccess() {
    var keys = ApiKeyAuthenticator.of(List.of("same"), Optional.of("same"), false);
    assertThat(judge(keys, "same", null)).isEqualTo(new AuthResult.Authenticated(Rights.ALL));
  }

  @Test
  void keysAreNeverPrinted() {
    assertThat(KEYS.toString()).doesNotContain("full", "next", "reader");
  }
}
