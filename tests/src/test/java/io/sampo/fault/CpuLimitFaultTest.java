package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.harness.Waits;
import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.CpuLimit;
import io.sampo.peers.Peer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests peers with a CPU limit, which {@code -Dsampo.cores} sets. It needs root. */
@Timeout(3600)
@Tag("long")
class CpuLimitFaultTest extends ClusterTestBase {
  private static final double CORES = Double.parseDouble(System.getProperty("sampo.cores", "0.25"));
  private static final Duration LIMIT = Duration.ofMinutes(10);

  /** What a peer logs if it gives up on another, or on its place in the control cluster. */
  private static final String[] ALARMS = {
    "from the control cluster:", "Restarting the control plane", "as Dead"
  };

  private final List<CpuLimit> limits = new ArrayList<>();
  private int points;

  @AfterEach
  void removeLimits() throws IOException {
    for (var limit : limits) {
      limit.close();
    }
  }

  @Test
  void threeSlowPeersFormRestartAndServeWithoutAnErrorOrAFalseAlarm() throws IOException {
    var peers = clusters.direct(3).peers();
    for (var peer : peers) {
      limits.add(new CpuLimit(peer, CORES));
    }
    startTogether(peers, "first");
    var members = peers.getFirst().view().orElseThrow().peers();

    for (var peer : peers) {
      var others = peers.stream().filter(other -> !other.equals(peer)).toList();
      peer.terminate();
      peer.launch();
      var started = Waits.run(() -> peer.process().awaitReady(LIMIT));
      while (!started.isDone()) {
        serve(others);
      }
      started.join();
      serve(peers);
      assertThat(lastRun(peer)).doesNotContain(ALARMS);
    }

    Waits.inParallel(peers, Peer::terminate);
    startTogether(peers, "second");

    assertThat(peers)
        .allSatisfy(peer -> assertThat(peer.view().orElseThrow().peers()).isEqualTo(members));
    for (var limit : limits) {
      assertThat(limit.hasThrottled()).isTrue();
    }
  }

  /** Creates a collection as soon as the peers are ready, with the server's default timeout. */
  private void startTogether(List<Peer> peers, String collection) {
    peers.forEach(Peer::launch);
    peers.forEach(peer -> peer.process().awaitReady(LIMIT));
    peers.getLast().create(collection, "'shard_number': 3, 'replication_factor': 2").require(200);
    for (int round = 0; round < 10; round++) {
      serve(peers);
    }
    assertThat(peers).allSatisfy(peer -> assertThat(lastRun(peer)).doesNotContain(ALARMS));
  }

  private void serve(List<Peer> peers) {
    for (var peer : peers) {
      var point = "{'points': [{'id': %d, 'vector': [1, 2]}]}".formatted(points++);
      peer.upsert("/collections/first", point);
      var found = peer.call("POST", "/collections/first/points/query", "{'query': [1, 1]}");
      assertThat(found.path("points")).hasSize(Math.min(points, 10));
    }
  }

  private static String lastRun(Peer peer) {
    var log = peer.process().output();
    return log.substring(log.lastIndexOf("Main: Sampo "));
  }
}
