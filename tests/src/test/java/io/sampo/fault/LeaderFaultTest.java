package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.harness.Response.Verdict;
import io.sampo.harness.Waits;
import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.CollectionLedger;
import io.sampo.peers.CollectionWriters;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the temporary or permanent loss of the leader or of the coordinator's host. */
@Tag("long")
class LeaderFaultTest extends ClusterTestBase {
  private static final Duration READY_LIMIT = Duration.ofSeconds(60);
  private static final int CLIENTS = 3;

  @Test
  void anotherPeerLeadsAfterTheLeaderWasKilledAndItFollowsWhenItIsBack() {
    var cluster = clusters.shared();
    var leader = cluster.leader();

    leader.kill();
    var survivor = cluster.running().getFirst();
    assertThat(survivor.create("meanwhile", READY_LIMIT)).matches(a -> a.isOk());
    cluster.awaitHealth();

    leader.start();
    cluster.awaitHealth();
    assertThat(leader.lists("meanwhile")).isTrue();
  }

  /** After a second it is back at once, and later it follows the next leader. */
  @ParameterizedTest
  @ValueSource(ints = {1, 10, 60})
  void aPausedLeaderLosesNoChange(int seconds) {
    var cluster = clusters.started(3);
    var ledger = new CollectionLedger();
    var leader = cluster.leader();

    try (var _ = CollectionWriters.start(cluster, ledger, CLIENTS, Duration.ZERO)) {
      leader.pause();
      Waits.pause(Duration.ofSeconds(seconds));
      leader.resume();
    }

    ledger.check(cluster);
  }

  @Test
  @Timeout(900)
  void acknowledgedCommandsSurviveTheCoordinatorsHostAndRejectedOnesDoNotAppear() {
    var cluster = clusters.started(3);
    var ledger = new CollectionLedger();

    for (int round = 0; round < 5; round++) {
      var host = cluster.coordinatorsHost();
      try (var _ = CollectionWriters.start(cluster, ledger, CLIENTS, Duration.ZERO)) {
        var before = ledger.count(Verdict.ACKNOWLEDGED);
        cluster.awaitTrue(
            "commands under way", () -> ledger.count(Verdict.ACKNOWLEDGED) > before + CLIENTS);
        host.kill();
        cluster.awaitHealth();
      }
      host.start();
      ledger.check(cluster);
    }
  }
}
