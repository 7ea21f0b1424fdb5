package io.sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.node.cli.CommandRun;
import io.sampo.node.cli.admin.RestClient;
import io.sampo.node.network.ClientSslContexts;
import io.sampo.node.network.TestCertificates;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs commands against a real node that requires an API key and a client certificate. */
class OperatorCommandsTest {
  private static final String NAME = "@東京 a+b%2F#&";
  private static final String PATH = "/collections/" + RestClient.segment(NAME);

  @TempDir Path folder;
  private final Map<String, String> environment = new HashMap<>();

  private CommandRun run(String... arguments) throws InterruptedException {
    return CommandRun.of(environment, arguments);
  }

  @Test
  void backsUpAndRestoresOverMutualTls() throws Exception {
    var files = TestCertificates.authority("ca").issue("localhost", "EC").write(folder);
    var settings =
        Map.of(
            "QDRANT__SERVICE__API_KEY",
            "secret",
            "QDRANT__SERVICE__ENABLE_TLS",
            "true",
            "QDRANT__SERVICE__VERIFY_HTTPS_CLIENT_CERTIFICATE",
            "true",
            "QDRANT__TLS__CERT",
            files.certificate().toString(),
            "QDRANT__TLS__KEY",
            files.key().toString(),
            "QDRANT__TLS__CA_CERT",
            files.authority().toString());
    var tls =
        ClientSslContexts.create(
            Optional.of(files.authority()),
            Optional.of(new ClientSslContexts.Identity(files.certificate(), files.key())));
    try (var node = StartedNode.start(folder, settings);
        var http = HttpClient.newBuilder().sslContext(tls).build()) {
      environment.put("SAMPO_URL", "https://localhost:" + node.restPort());
      run("status").assertExit(3, "--ca-cert");
      environment.put("SAMPO_CA_CERT", files.authority().toString());
      run("status").assertExit(3, "--client-cert");
      environment.put("SAMPO_CLIENT_CERT", files.certificate().toString());
      environment.put("SAMPO_CLIENT_KEY", files.key().toString());
      run("status").assertExit(4, "--api-key");
      environment.put(
          "SAMPO_API_KEY_FILE", Files.writeString(folder.resolve("key"), "secret\n").toString());
      run("status", "--api-key", "wrong").assertExit(4);
      run("status", "--url", "https://127.0.0.1:" + node.restPort()).assertExit(3, "TLS failed");
      run("drain", "1", "--yes").assertExit(1, "standalone");
      backUpAndRestore(http);
      fork();
      schedule();
      run("reshard", NAME, "--shards", "2").assertExit(1, "cluster.enabled");
    }
  }

  private void backUpAndRestore(HttpClient http) throws Exception {
    put(http, PATH, "{\"vectors\": {\"size\": 1, \"distance\": \"Dot\"}}");
    upsert(http, 1);
    var backup = run("backup", "create", NAME, "--json").assertExit(0).json().path("name").asText();
    upsert(http, 2);

    run("restore", backup).assertExit(6, "replace all points of '" + NAME + "'");
    run("restore", backup, "other", "--yes").assertExit(1, "It contains: " + NAME);
    assertThat(points()).isEqualTo(2);
    run("restore", backup, "--yes").assertExit(0);
    assertThat(run("restore", "--status", "--json").assertExit(0).out()).isEqualTo("[]\n");
    assertThat(run("restore", "--abort", NAME, "--yes").assertExit(0).out())
        .contains("is not being restored");
    run("restore", backup, "--status").assertExit(2, "Pass one of");
    assertThat(points()).isEqualTo(1);

    assertThat(run("backup", "verify", backup).assertExit(0).out())
        .contains("can be restored: 1 shard");
    run("backup", "delete", backup).assertExit(6);
    assertThat(run("backup", "list").out()).contains(backup, NAME);
    run("backup", "delete", backup, "--yes").assertExit(0);
    assertThat(run("backup", "list", "--json").out()).isEqualTo("[]\n");
  }

  private void fork() throws Exception {
    run("fork", "absent", "copy").assertExit(1, "`absent` doesn't exist");
    run("fork", NAME, "copy").assertExit(0);
    run("fork", NAME, "copy").assertExit(1, "already exists");
    assertThat(
            run("status", "copy", "--json")
                .assertExit(0)
                .json()
                .at("/collections/0/points")
                .asLong())
        .isEqualTo(1);
  }

  private void schedule() throws Exception {
    run("backup", "schedule", "set", "nightly", "--every", "1d", "--offset", "25h")
        .assertExit(1, "offset_sec must be from 0 to 86399");
    run("backup", "schedule", "set", "nightly", NAME, "--every", "1d", "--keep", "30")
        .assertExit(0);
    assertThat(run("backup", "schedule", "list").out())
        .containsPattern("nightly +1d +30 ")
        .contains(NAME);
    run("backup", "schedule", "delete", "nightly").assertExit(0);
    run("backup", "schedule", "delete", "nightly").assertExit(1, "not found");
  }

  private long points() throws Exception {
    return run("status", NAME, "--json").assertExit(0).json().at("/collections/0/points").asLong();
  }

  private void upsert(HttpClient http, int id) throws Exception {
    put(http, PATH + "/points?wait=true", "{\"points\": [{\"id\": " + id + ", \"vector\": [1]}]}");
  }

  private void put(HttpClient http, String path, String json) throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create(environment.get("SAMPO_URL") + path))
            .headers("api-key", "secret", "Content-Type", "application/json")
            .PUT(HttpRequest.BodyPublishers.ofString(json));
    var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
  }
}
