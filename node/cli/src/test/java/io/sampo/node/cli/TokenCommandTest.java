package io.sampo.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.auth0.jwt.JWT;
import com.auth0.jwt.algorithms.Algorithm;
import io.sampo.node.cli.admin.ScriptedServer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the claims of {@code sampo token}, and when it makes none. */
class TokenCommandTest {
  private static final String KEY = "secret";

  @AutoClose private final ScriptedServer server = new ScriptedServer();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          --read-all | {'access':'r'}
          --manage-all --subject José | {'access':'m','sub':'José'}
          --read a --write b --manage c | {'access':[{'collection':'a','access':'r'},\
          {'collection':'b','access':'prw'},{'collection':'c','access':'rw'}]}
          --read a --write b --tenant acme | {'access':[\
          {'collection':'a','access':'kr','shard_keys':['acme']},\
          {'collection':'b','access':'krw','shard_keys':['acme']}]}
          --read a --tenant 7 --tenant "7" --tenant 007 --tenant 18446744073709551615 \
          --tenant 18446744073709551616 | {'access':[{'collection':'a','access':'kr',\
          'shard_keys':[7,'7','007',18446744073709551615,'18446744073709551616']}]}
          """)
  void theOptionsBecomeSignedClaims(String options, String claims) throws Exception {
    var out = run(KEY, "--offline --no-expiry " + options).assertExit(0, "never expires").out();

    var token = JWT.require(Algorithm.HMAC256(KEY)).build().verify(out.strip());
    assertThat(Base64.getUrlDecoder().decode(token.getPayload()))
        .asString(StandardCharsets.UTF_8)
        .isEqualTo(claims.replace('\'', '"'));
  }

  @ParameterizedTest
  @CsvSource({"--read-all, PT1H", "--read-all --expires-in 90d, P90D"})
  void aTokenExpiresAfterItsLifetime(String options, Duration lifetime) throws Exception {
    long earliest = Instant.now().plus(lifetime).getEpochSecond();
    var result = run(KEY, "--offline --json " + options).assertExit(0, "Expires at").json();

    long expiry = JWT.decode(result.path("token").asText()).getClaim("exp").asLong();
    assertThat(expiry)
        .isBetween(earliest, Instant.now().plus(lifetime).getEpochSecond())
        .isEqualTo(result.at("/claims/exp").asLong());
  }

  @Test
  void theNewlineOfAKeyFileIsNotPartOfTheKey(@TempDir Path folder) throws Exception {
    var file = Files.writeString(folder.resolve("key"), KEY + "\n");
    var options = "--offline --no-expiry --read-all";

    assertThat(run("", options + " --api-key-file " + file).assertExit(0).out())
        .isEqualTo(run(KEY, options).out());
  }

  @ParameterizedTest
  @CsvSource({
    "--subject a, either for some collections or for all",
    "--read a --read-all, either for some collections or for all",
    "--read-all --manage-all, either for some collections or for all",
    "--read a --write a, named twice",
    "--read-all --tenant acme, only read and write points",
    "--read a --manage b --tenant acme, only read and write points",
    "--read a --tenant=, the name is empty",
    "--read a --expires-in 1d --no-expiry, only one",
    "--read a --api-key secret, process list"
  })
  void invalidOptionsMakeNoToken(String options, String text) throws Exception {
    assertFails(run(KEY, options), 2, text);
  }

  @Test
  void onlyAKeyCanSign() throws Exception {
    var token = run(KEY, "--offline --manage-all").out().strip();

    assertFails(run("", "--offline --read-all"), 2, "no key");
    assertFails(run(token, "--offline --read-all"), 2, "cannot sign another");
  }

  @ParameterizedTest
  @CsvSource({"false, m, 1, has no API key", "true, r, 4, read-only key"})
  void aKeyThatCannotSignIsNamed(boolean required, String global, int exit, String text)
      throws Exception {
    server.results("GET /access", access(required, global));

    assertFails(run(KEY, "--read-all"), exit, text);
  }

  @Test
  void aServerWithoutTokensNamesItsSetting() throws Exception {
    server.results("GET /access", access(true, "m"));
    server.raw("GET /access", 401, "Invalid API key or JWT");

    assertFails(run(KEY, "--read-all"), 1, "service.jwt_rbac");
  }

  private static String access(boolean required, String global) {
    return "{'auth_required': %s, 'global': '%s'}".formatted(required, global);
  }

  private static void assertFails(CommandRun run, int exit, String text) {
    assertThat(run.assertExit(exit, text).err()).doesNotContain(KEY, "eyJ");
    assertThat(run.out()).isEmpty();
  }

  private CommandRun run(String key, String options) throws InterruptedException {
    return CommandRun.of(
        Map.of("SAMPO_URL", server.url().toString(), "SAMPO_API_KEY", key),
        ("token " + options).split(" "));
  }
}
