package io.sampo.node.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.node.cli.admin.AdminException.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class PeerDrainClientTest {
  private static final String START = "DELETE /cluster/peer/2";
  private static final String BOTH = "{'peer_id': 1, 'peers': {'1': {}, '2': {}}}";
  private static final String REMOVED = "{'peer_id': 1, 'peers': {'1': {}}}";
  private static final String SELF_STOPPED =
      "{'peer_id': 2, 'peers': {'1': {}, '2': {}},"
          + " 'consensus_thread_status': {'consensus_thread_status': 'stopped'}}";

  @AutoClose private final ScriptedServer server = new ScriptedServer();
  private final VirtualTicker ticker = new VirtualTicker();
  private final List<Progress> progress = new ArrayList<>();

  private void drain(int timeoutSeconds) throws Exception {
    var poller = new Poller(ticker, Duration.ofSeconds(timeoutSeconds), progress::add);
    new PeerDrainClient(server.client(), poller).run(2);
  }

  private static String left(int replicas) {
    return "{'draining': [{'peer_id': 2, 'replicas_left': " + replicas + "}]}";
  }

  @Test
  void reportsEachChangeUntilThePeerIsRemoved() throws Exception {
    server.results(START, "false");
    server.results("GET /cluster", BOTH, BOTH, BOTH, BOTH, REMOVED);
    server.results("GET /cluster/plan", left(3), left(3), left(1), "{}");

    drain(100);

    assertThat(progress)
        .containsExactly(
            new Progress(0, 3, "Draining peer 2, replicas left: 3"),
            new Progress(2, 3, "Draining peer 2, replicas left: 1"));
  }

  @Test
  void saysWhyADrainHasStopped() {
    server.results(START, "false");
    server.results("GET /cluster", BOTH);
    server.results("GET /cluster/plan", "{'draining': [{'peer_id': 2, 'error': 'No room'}]}");

    assertThatThrownBy(() -> drain(100)).hasMessageStartingWith("No room. The drain goes on");
  }

  @Test
  void doesNotRestartADrainThatWasCancelled() {
    server.results(START, "false");
    server.results("GET /cluster", BOTH);
    server.results("GET /cluster/plan", left(3), "{}");

    assertThatThrownBy(() -> drain(100)).hasFieldOrPropertyWithValue("kind", Kind.ABORTED);
    assertThat(server.writes()).containsExactly(START + "?drain=true&timeout=1");
  }

  @Test
  void waitsUntilTheConnectedPeerHasSeenItsOwnRemoval() throws Exception {
    server.results(START, "true");
    server.results("GET /cluster", "{'peer_id': 2, 'peers': {'1': {}}}", SELF_STOPPED);
    server.results("GET /cluster/plan", "{}");

    drain(100);

    assertThat(Duration.ofNanos(ticker.nanoTime())).hasSeconds(1);
  }

  @Test
  void doesNotMistakeAShutdownForTheRemoval() {
    server.results(START, "false");
    server.results("GET /cluster", SELF_STOPPED);
    server.results("GET /cluster/plan", left(3));

    assertThatThrownBy(() -> drain(2))
        .hasFieldOrPropertyWithValue("kind", Kind.OPERATION_TIMEOUT)
        .hasMessage("Not finished after 2 s. Draining peer 2, replicas left: 3");
  }

  @Test
  void retriesTransientErrorsForAMinute() {
    server.error(START, 500, "no leader");

    assertThatThrownBy(() -> drain(100)).hasMessage("no leader");
    assertThat(Duration.ofNanos(ticker.nanoTime())).hasSeconds(60);
  }

  @Test
  void doesNotRetryPermanentErrors() {
    server.error(START, 403, "read-only key");

    assertThatThrownBy(() -> drain(100)).hasFieldOrPropertyWithValue("kind", Kind.DENIED);
    assertThat(server.writes()).hasSize(1);
  }
}
