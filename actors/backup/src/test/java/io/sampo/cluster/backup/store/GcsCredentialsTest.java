package io.sampo.cluster.backup.store;

import static io.sampo.cluster.backup.store.ScriptedServer.reply;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpHandler;
import io.sampo.runtime.JsonMappers;
import io.sampo.storage.model.RejectedException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests each source of Google's credentials. Every request goes to a mock on loopback. */
@ExtendWith(LoopbackOnly.class)
@Timeout(60)
class GcsCredentialsTest {
  private static final HttpHandler DELETED = reply(204, "");

  private final List<URI> throughProxy = new CopyOnWriteArrayList<>();
  private final List<URI> direct = new CopyOnWriteArrayList<>();
  private final List<Duration> pauses = new ArrayList<>();
  @TempDir Path folder;

  private SnapshotStore store(GcsCredentials credentials, ScriptedServer mock) {
    var settings = new GcsBucketSettings("b", "", credentials, URI.create("https://storage.test"));
    var client =
        new GcsClient(
            settings,
            LoopbackOnly.redirectingTo(mock, throughProxy),
            LoopbackOnly.redirectingTo(mock, direct));
    return new BucketSnapshotStore(settings, client, pauses::add);
  }

  private static HttpHandler token(String token, int lifetimeSec) {
    return reply(
        200,
        """
        {"access_token": "%s", "expires_in": %d, "token_type": "Bearer",
         "issued_token_type": "urn:ietf:params:oauth:token-type:access_token"}\
        """
            .formatted(token, lifetimeSec),
        "Content-Type",
        "application/json");
  }

  private static GcsCredentials json(Map<String, Object> fields) throws IOException {
    return new GcsCredentials.Json("the key", JsonMappers.PLAIN.writeValueAsString(fields));
  }

  private static GcsCredentials serviceAccount(String key) throws IOException {
    return json(
        Map.of(
            "type", "service_account",
            "client_id", "1",
            "client_email", "backups@project.test",
            "private_key_id", "k1",
            "private_key",
                "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----\n".formatted(key)));
  }

  private static String newKey() throws GeneralSecurityException {
    var generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(1024);
    return Base64.getEncoder()
        .encodeToString(generator.generateKeyPair().getPrivate().getEncoded());
  }

  private GcsCredentials federated() throws IOException {
    return json(
        Map.of(
            "type", "external_account",
            "audience", "//iam.test/pool",
            "subject_token_type", "urn:ietf:params:oauth:token-type:jwt",
            "token_url", "https://sts.test/v1/token",
            "credential_source", Map.of("file", folder.resolve("token").toString())));
  }

  @Test
  void aServiceAccountSignsItsOwnToken() throws Exception {
    try (var mock = new ScriptedServer(DELETED)) {
      store(serviceAccount(newKey()), mock).remove("a");

      assertThat(throughProxy).map(URI::getHost).containsExactly("storage.test");
      var claims = mock.headers("Authorization").getFirst().split("\\.")[1];
      assertThat(new String(Base64.getUrlDecoder().decode(claims), UTF_8))
          .contains("backups@project.test", "auth/devstorage");
    }
  }

  @Test
  void aRejectedKeyIsReportedAtOnce() throws Exception {
    var body = "{\"error\": {\"code\": 401, \"message\": \"Invalid Credentials\"}}";
    try (var mock = new ScriptedServer(reply(401, body, "Content-Type", "application/json"))) {
      var store = store(serviceAccount(newKey()), mock);

      assertThatThrownBy(() -> store.write("a", new byte[1]))
          .isInstanceOf(RejectedException.class)
          .hasMessageContainingAll("status 401: Invalid Credentials", "check the credentials");
      assertThatThrownBy(() -> store.tryRemove("a")).hasMessageContaining("check the credentials");
      assertThat(mock.requests()).hasSize(2);
    }
  }

  @Test
  void aDamagedKeyIsNamedButNotShown() throws IOException {
    try (var mock = new ScriptedServer(DELETED)) {
      assertThatThrownBy(() -> store(serviceAccount("aGlkZGVu"), mock).remove("a"))
          .hasMessageContaining("the key gave no credentials")
          .hasMessageNotContaining("aGlkZGVu");
      assertThat(mock.requests()).isEmpty();
    }
  }

  @Test
  void aFederatedIdentityIsExchangedAgainBeforeItsTokenExpires() throws IOException {
    Files.writeString(folder.resolve("token"), "first");
    try (var mock = new ScriptedServer(token("old", 60), DELETED, token("new", 3600), DELETED)) {
      var store = store(federated(), mock);

      store.remove("a");
      Files.writeString(folder.resolve("token"), "rotated");
      store.remove("a");
      store.remove("a");

      assertThat(mock.headers("Authorization"))
          .containsExactly("null", "Bearer old", "null", "Bearer new", "Bearer new");
      assertThat(mock.requests().get(2).body()).contains("subject_token=rotated");
      assertThat(mock.headers("x-goog-api-client")).containsOnly("null");
      assertThat(direct).isEmpty();
    }
  }

  @Test
  void aFailingIdentityIsNamedAndNoOtherIsTried() throws IOException {
    try (var mock = new ScriptedServer(token("other", 3600))) {
      assertThatThrownBy(() -> store(federated(), mock).remove("a"))
          .hasMessageContainingAll(
              "the key gave no credentials", folder.resolve("token").toString());
      assertThat(mock.requests()).isEmpty();
    }
  }

  private static GcsCredentials gcloudLogin() throws IOException {
    return json(
        Map.of(
            "type", "authorized_user",
            "client_id", "1",
            "client_secret", "s",
            "refresh_token", "r"));
  }

  @Test
  void aLoginWithGcloudIsExchangedForAToken() throws IOException {
    try (var mock = new ScriptedServer(token("user", 3600), DELETED)) {
      store(gcloudLogin(), mock).remove("a");

      assertThat(mock.headers("Authorization")).containsExactly("null", "Bearer user");
    }
  }

  @Test
  void aPodAsksItsMetadataServerWithoutTheProxyUntilThatIsReady() throws IOException {
    try (var mock = new ScriptedServer(reply(503, ""), token("pod", 3600), DELETED)) {
      var store = store(new GcsCredentials.MetadataServer(), mock);

      store.remove("a");
      store.remove("a");

      assertThat(direct).hasSize(2).allMatch(url -> url.getPath().endsWith("/default/token"));
      assertThat(mock.headers("Metadata-Flavor")).startsWith("Google", "Google");
      assertThat(mock.headers("Authorization")).endsWith("Bearer pod", "Bearer pod");
    }
  }

  @Test
  void aMachineWithoutAServiceAccountIsReportedAtOnce() throws IOException {
    try (var mock = new ScriptedServer(reply(404, ""))) {
      assertThatThrownBy(() -> store(new GcsCredentials.MetadataServer(), mock).list(""))
          .hasMessageContaining(
              "no key is configured, and the metadata server gave no credentials");
      assertThat(pauses).isEmpty();
      assertThat(throughProxy).isEmpty();
    }
  }

  @Test
  void anOutageOfAnyTokenServiceIsRetried() throws IOException {
    Files.writeString(folder.resolve("token"), "oidc");
    for (var credentials :
        List.of(federated(), gcloudLogin(), new GcsCredentials.MetadataServer())) {
      try (var mock =
          new ScriptedServer(
              reply(503, ""),
              reply(429, ""),
              reply(408, ""),
              reply(500, ""),
              ScriptedServer.broken(200, "{", 9),
              token("late", 3600),
              DELETED)) {
        store(credentials, mock).remove("a");

        assertThat(mock.headers("Authorization")).hasSize(7).endsWith("Bearer late");
      }
    }
  }

  @Test
  void aLastingOutageIsReportedAndLeavesNoDeletionInDoubt() throws IOException {
    try (var mock = new ScriptedServer(reply(502, ""))) {
      var store = store(gcloudLogin(), mock);

      assertThatThrownBy(() -> store.list(""))
          .hasMessageEndingWith(
              "the key gave no credentials: the token service answers with status 502");
      assertThat(mock.requests()).hasSize(BucketRetrier.MAX_ATTEMPTS);
      assertThat(store.tryRemove("a")).isEqualTo(SnapshotStore.Removal.FAILED);
    }
  }
}
