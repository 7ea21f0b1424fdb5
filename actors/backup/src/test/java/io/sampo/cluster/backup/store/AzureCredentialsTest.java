package io.sampo.cluster.backup.store;

import static io.sampo.cluster.backup.store.ScriptedServer.reply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpHandler;
import io.sampo.storage.model.RejectedException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests the credentials that need a token. Every request goes to a mock on loopback. */
@ExtendWith(LoopbackOnly.class)
@Timeout(60)
class AzureCredentialsTest {
  private static final HttpHandler DELETED = reply(202, "");
  private static final AzureCredentials.Application APPLICATION =
      new AzureCredentials.Application("app", "tenant", URI.create("https://login.test"));

  private final List<URI> throughProxy = new CopyOnWriteArrayList<>();
  private final List<URI> direct = new CopyOnWriteArrayList<>();
  private final List<Duration> pauses = new ArrayList<>();
  @TempDir Path folder;

  private SnapshotStore store(AzureCredentials credentials, ScriptedServer mock) {
    var settings =
        new AzureBucketSettings("account", "b", "", credentials, URI.create("https://blob.test"));
    var client =
        new AzureClient(
            settings,
            LoopbackOnly.redirectingTo(mock, throughProxy),
            LoopbackOnly.redirectingTo(mock, direct));
    return new BucketSnapshotStore(settings, client, pauses::add);
  }

  private static HttpHandler token(String token, int lifetimeSec) {
    return reply(
        200,
        """
        {"access_token": "%s", "token_type": "Bearer", "expires_in": %d, "expires_on": "%d"}\
        """
            .formatted(token, lifetimeSec, Instant.now().getEpochSecond() + lifetimeSec));
  }

  @Test
  void aSecretIsExchangedOnceAndReportsNoUsage() throws IOException {
    try (var mock = new ScriptedServer(token("t1", 3600), DELETED)) {
      var store = store(new AzureCredentials.ClientSecret(APPLICATION, "hidden"), mock);

      store.remove("a");
      store.remove("a");

      assertThat(throughProxy)
          .map(URI::toString)
          .containsExactly(
              "https://login.test/tenant/oauth2/v2.0/token",
              "https://blob.test/b/a",
              "https://blob.test/b/a");
      var login = mock.requests().getFirst();
      assertThat(login.body()).contains("client_secret=hidden", "storage.azure.com");
      assertThat(login.headers().keySet()).noneMatch(name -> name.matches("(?i)x-client.*"));
      assertThat(mock.headers("Authorization")).endsWith("Bearer t1", "Bearer t1");
    }
  }

  @Test
  void aWrongSecretIsNamedButNotShown() throws IOException {
    var error = "{\"error\": \"invalid_client\", \"error_description\": \"AADSTS7000215: bad\"}";
    try (var mock = new ScriptedServer(reply(401, error))) {
      var store = store(new AzureCredentials.ClientSecret(APPLICATION, "hidden"), mock);

      assertThatThrownBy(() -> store.list(""))
          .isInstanceOf(RejectedException.class)
          .hasMessageContainingAll("the secret of client app gave no credentials", "AADSTS7000215")
          .hasMessageNotContaining("hidden");
      assertThat(pauses).isEmpty();
      assertThat(direct).isEmpty();
    }
  }

  @Test
  void aThrottledLoginDoesNotWaitAsLongAsTheServerAsks() throws IOException {
    var throttled = reply(429, "", "Retry-After", "86400", "x-ms-retry-after-ms", "86400000");
    try (var mock = new ScriptedServer(throttled, token("t1", 3600), DELETED)) {
      store(new AzureCredentials.ClientSecret(APPLICATION, "hidden"), mock).remove("a");

      assertThat(mock.headers("Authorization")).containsExactly("null", "null", "Bearer t1");
    }
  }

  @Test
  void aWorkloadIdentityIsExchangedAgainBeforeItsTokenExpires() throws IOException {
    var file = Files.writeString(folder.resolve("token"), "first");
    try (var mock = new ScriptedServer(token("old", 60), DELETED, token("new", 3600), DELETED)) {
      var store = store(new AzureCredentials.WorkloadIdentity(APPLICATION, file), mock);

      store.remove("a");
      Files.writeString(file, "rotated");
      store.remove("a");
      store.remove("a");

      assertThat(mock.headers("Authorization"))
          .containsExactly("null", "Bearer old", "null", "Bearer new", "Bearer new");
      assertThat(mock.requests().get(2).body()).contains("client_assertion=rotated");
    }
  }

  @Test
  void aFailingIdentityIsNamedAndNoOtherIsTried() throws IOException {
    var file = folder.resolve("absent");
    try (var mock = new ScriptedServer(token("other", 3600))) {
      var store = store(new AzureCredentials.WorkloadIdentity(APPLICATION, file), mock);

      assertThatThrownBy(() -> store.remove("a"))
          .hasMessageContainingAll("the workload identity of client app", file.toString());
      assertThat(pauses).isEmpty();
      assertThat(mock.requests()).isEmpty();
    }
  }

  @Test
  void aManagedIdentityIsFetchedOnceWithoutTheProxy() throws IOException {
    try (var mock = new ScriptedServer(token("machine", 3600), DELETED)) {
      var store = store(new AzureCredentials.ManagedIdentity(Optional.of("assigned")), mock);

      store.remove("a");
      store.remove("a");

      assertThat(direct).singleElement().asString().contains("client_id=assigned");
      assertThat(mock.headers("Authorization")).endsWith("Bearer machine", "Bearer machine");
    }
  }

  @Test
  void aMachineWithoutAnIdentityIsReported() throws IOException {
    var error = "{\"error\": \"invalid_request\", \"error_description\": \"Identity not found\"}";
    try (var mock = new ScriptedServer(reply(400, error))) {
      var store = store(new AzureCredentials.ManagedIdentity(Optional.empty()), mock);

      assertThatThrownBy(() -> store.list(""))
          .hasMessageContainingAll("no key is configured, and the managed", "Identity not found");
      assertThat(pauses).isEmpty();
      assertThat(throughProxy).isEmpty();
    }
  }

  @Test
  void anUpdateOfTheMetadataServiceIsAwaited() throws IOException {
    try (var mock = new ScriptedServer(reply(410, ""), token("updated", 3600), DELETED)) {
      store(new AzureCredentials.ManagedIdentity(Optional.of("updating")), mock).remove("a");

      assertThat(mock.headers("Authorization")).hasSize(3).endsWith("Bearer updated");
    }
  }

  @Test
  void anOutageOfAnyTokenServiceIsRetried() throws IOException {
    var file = Files.writeString(folder.resolve("token"), "oidc");
    for (var credentials :
        List.of(
            new AzureCredentials.ClientSecret(APPLICATION, "hidden"),
            new AzureCredentials.WorkloadIdentity(APPLICATION, file),
            new AzureCredentials.ManagedIdentity(Optional.of("delayed")))) {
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
}
