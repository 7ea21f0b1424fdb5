package io.sampo.extension;

import static io.sampo.extension.Requests.call;
import static io.sampo.extension.Requests.collections;
import static io.sampo.extension.Requests.createCollection;
import static io.sampo.extension.Requests.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.sampo.junit.Sampo;
import io.sampo.junit.WithSampo;
import io.sampo.junit.process.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@WithSampo(scope = Sampo.Scope.CLASS, settings = "service.api_key=" + Requests.KEY)
class ResetTest {
  /** A name with a space, a plus, a percent sign, a quote, a bracket and an umlaut. */
  private static final String ODD_NAME = "a%20b%2B%25'%5D%C3%A4";

  /** Below the minute after which the server itself gives up a silent download. */
  private static final int SOCKET_LIMIT_MILLIS = 30_000;

  @RepeatedTest(2)
  void eachTestBeginsWithARunningAndEmptyNode(Sampo sampo) {
    var node = sampo.peer(0);
    assertThat(collections(node)).isEmpty();

    createCollection(node, ODD_NAME);
    node.pause();

    assertThat(node.isRunning()).isFalse();
  }

  @Test
  void deletesAliasesSnapshotsAndBackups(Sampo sampo) {
    var node = sampo.peer(0);
    createCollection(node, "birds");
    call(
        node,
        "POST",
        "/collections/aliases",
        """
        {"actions": [{"create_alias": {"collection_name": "birds", "alias_name": "animals"}}]}
        """);
    call(node, "POST", "/collections/birds/snapshots", "");
    call(node, "POST", "/collections/birds/shards/0/snapshots", "");
    call(node, "POST", "/snapshots", "");
    call(node, "POST", "/backups", "");
    call(node, "PUT", "/backups/schedules/daily", "{'interval_sec': 86400}");

    sampo.reset();

    createCollection(node, "birds");
    assertThat(get(node, "/aliases").path("aliases")).isEmpty();
    assertThat(get(node, "/collections/birds/snapshots")).isEmpty();
    assertThat(get(node, "/collections/birds/shards/0/snapshots")).isEmpty();
    assertThat(get(node, "/snapshots")).isEmpty();
    assertThat(get(node, "/backups")).isEmpty();
    assertThat(get(node, "/backups/schedules")).isEmpty();
  }

  @Test
  @Tag("extended")
  void endsARestoreThatTheTestDidNotAwait(Sampo sampo) throws IOException {
    try (var source = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      source.setSoTimeout(SOCKET_LIMIT_MILLIS);
      call(
          sampo.peer(0),
          "PUT",
          "/collections/birds/snapshots/recover?wait=false",
          "{'location': 'http://%s:%d/birds.snapshot'}"
              .formatted(ServerProcess.HOST, source.getLocalPort()));
      try (var download = source.accept()) {
        download.setSoTimeout(SOCKET_LIMIT_MILLIS);
        assertThat(download.getInputStream().readNBytes(3)).asString(UTF_8).isEqualTo("GET");

        sampo.reset();

        assertThatNoException()
            .as("the server closes the connection")
            .isThrownBy(download.getInputStream()::readAllBytes);
      }
    }
  }

  @Test
  @Tag("extended")
  void restartsOnlyAfterATestThatUsedSnapshots(Sampo sampo) {
    var node = sampo.peer(0);
    call(node, "POST", "/snapshots", "");
    sampo.reset();
    var startup = get(node, "/telemetry").required("app").required("startup");

    createCollection(node, "birds");
    sampo.reset();

    assertThat(get(node, "/telemetry").at("/app/startup")).isEqualTo(startup);
  }

  @Test
  @Tag("extended")
  void deletesArchives(Sampo sampo) {
    var node = sampo.peer(0);
    createCollection(node, "birds");
    call(
        node,
        "PATCH",
        "/collections/birds",
        "{'metadata': {'sampo_changes': {'retain_sec': 3600}}}");
    assertThat(ServerProcess.poll(Duration.ofMinutes(2), () -> !get(node, "/archives").isEmpty()))
        .isTrue();

    sampo.reset();

    assertThat(get(node, "/archives")).isEmpty();
    assertThat(get(node, "/backups")).isEmpty();
  }

  @Test
  @Tag("extended")
  void restartKeepsTheDataAndResetRevivesAKilledNode(Sampo sampo) {
    var node = sampo.peer(0);
    createCollection(node, "birds");

    node.restart();
    assertThat(collections(node)).containsExactly("birds");

    node.kill();
    sampo.reset();
    assertThat(collections(node)).isEmpty();
  }
}
