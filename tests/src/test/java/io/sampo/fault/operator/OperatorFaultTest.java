package io.sampo.fault.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.Clusters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs operator rounds with fixed seeds. */
@Tag("extended")
class OperatorFaultTest {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  @Timeout(900)
  void threePeersSurviveFoolishCommandsAClonedVolumeAndShrinkingToOne() throws IOException {
    assertIsWell(
        new RoundPlan(
            34,
            3,
            2,
            "sampo_node_%d",
            true,
            List.of(Step.COMMANDS_WHILE_DOWN, Step.CLONE_VOLUME, Step.SHRINK_TO_ONE)));
  }

  @Test
  @Tag("long")
  @Timeout(5400)
  void fourPeersSurviveEveryStep() throws IOException {
    assertIsWell(RoundPlan.drawn(1).withPeers(4).withSteps(List.of(Step.values())));
  }

  @Test
  @Tag("long")
  @Timeout(1200)
  void fourPeersThatHaveAllMovedFindEachOtherThroughOne() throws IOException {
    // With this seed, the peers first name each other in two separate pairs.
    assertIsWell(RoundPlan.drawn(70).withPeers(4).withSteps(List.of(Step.RENAME)));
  }

  private void assertIsWell(RoundPlan plan) throws IOException {
    Clusters.requireLoopbackNetwork();
    var report = OperatorRound.run(plan, folder.resolve("round"));
    System.out.println(report);
    if (!report.isWell()) {
      System.out.println(Files.readString(report.folder().resolve(Deployment.JOURNAL)));
    }
    assertThat(report).matches(OperatorRound.Report::isWell);
  }
}
