package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.sampo.fault.ConsistencyViolation.Kind;
import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that client histories under faults are consistent. {@code -Dseed=N} reproduces the random
 * choices.
 */
@Tag("extended")
class HistoryFaultTest extends ClusterTestBase {
  private static final Duration LENGTH = Duration.ofSeconds(15);

  /** A round shows a violation only if it isolates a shard's leader for long enough. */
  private static final int MAX_UNFENCED_ROUNDS = 8;

  private final long seed = Long.getLong("seed", 20_261L);

  @Test
  void threePeersLoseNoWriteAndResurrectNoPoint() {
    assertIsWell(clusters.sharedCuttable(), 3, 3, 2);
  }

  @Test
  @Tag("long")
  void threePeersLoseNothingWhateverAWriteWaitsFor() {
    var cluster = clusters.cuttable(3).start();
    assertAll(
        () -> assertIsWell(cluster, 0, 2, 1),
        () -> assertIsWell(cluster, 1, 2, 2),
        () -> assertIsWell(cluster, 2, 3, 1));
  }

  @Test
  @Tag("long")
  void fivePeersLoseNoWriteAndResurrectNoPoint() {
    var cluster = clusters.cuttable(5).start();
    assertAll(() -> assertIsWell(cluster, 0, 2, 1), () -> assertIsWell(cluster, 1, 3, 2));
  }

  /** Its two rounds restore about 60 times, which can take over 10 minutes on a busy machine. */
  @Test
  @Tag("long")
  @Timeout(1800)
  void linearizableCollectionPassesPorcupineUnderAllFaults(@TempDir Path backups) {
    var cluster = clusters.cuttable(3);
    cluster.peers().forEach(Peer::installClock);
    cluster.set("storage.snapshots_path", backups.toString());
    cluster.start();
    for (int copies = 2; copies <= 3; copies++) {
      var settings =
          RoundSettings.drawn(seed + copies, LENGTH.multipliedBy(2), ClusterFault.SPARING_DISKS)
              .asLinearizable();
      assertIsWell(
          HistoryRound.operated(cluster, settings.copies(copies, copies - 1), Optional.empty()));
    }
  }

  @Test
  @Tag("long")
  void porcupineFindsAViolationWithoutFencing() {
    var cluster = clusters.cuttable(3);
    cluster.peers().forEach(peer -> peer.addJavaOption(HistoryRound.WITHOUT_FENCING));
    cluster.start();
    var found = new ArrayList<Kind>();
    for (int i = 0; i < MAX_UNFENCED_ROUNDS && !found.contains(Kind.NOT_LINEARIZABLE); i++) {
      var settings =
          new RoundSettings(
              seed + i, 3, 3, 1, "mixed", LENGTH, Set.of(ClusterFault.PEER_ISOLATED), true);
      HistoryRound.run(cluster, settings).wrong().forEach(violation -> found.add(violation.kind()));
    }
    assertThat(found).contains(Kind.NOT_LINEARIZABLE);
  }

  @Test
  @Tag("long")
  void linearizabilityCheckerPassesItsOwnTests() {
    assertThat(Porcupine.go("test", ".")).startsWith("ok");
  }

  private void assertIsWell(LocalCluster cluster, int number, int copies, int factor) {
    var settings = RoundSettings.drawn(seed + number, LENGTH, ClusterFault.SPARING_DISKS);
    assertIsWell(HistoryRound.run(cluster, settings.copies(copies, factor)));
  }

  private void assertIsWell(RoundReport report) {
    System.out.println(report);
    assertThat(report).as("rerun with -Dseed=%d", seed).matches(RoundReport::isWell);
  }
}
