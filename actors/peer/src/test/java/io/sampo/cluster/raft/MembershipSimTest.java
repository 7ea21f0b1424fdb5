package io.sampo.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.raft.MembershipSimulation.Guard;
import io.sampo.cluster.raft.MembershipSimulation.Report;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs {@link MembershipSimulation} with fixed seeds. {@code ./dev sim membership} runs more. */
@Timeout(300)
class MembershipSimTest {
  @Test
  @Tag("extended")
  void clustersShrinkToOnePeerAndGrowAgain() {
    var reports = runClean(1, 24);

    assertThat(reports).anyMatch(report -> report.regrowths() > 0 && report.crashes() > 0);
    assertThat(reports).anyMatch(report -> report.wipes() > 0);
  }

  @Test
  @Tag("long")
  void clustersShrinkAndGrowWithMoreSeeds() {
    runClean(25, 300);
  }

  @Test
  void aLateJoinRequestDoesNotBringBackARemovedPeer() {
    runClean(2160, 2160);
  }

  @Test
  void leavingTheRegistryFirstIsCaught() {
    assertThat(run(1, Guard.STAGED_REMOVAL.others()).violation())
        .hasValueSatisfying(what -> assertThat(what).startsWith("Registered"));
  }

  @Test
  void aSeedIsDeterministic() {
    assertThat(run(2, Guard.ALL)).isEqualTo(run(2, Guard.ALL));
  }

  private static List<Report> runClean(long first, long last) {
    return LongStream.rangeClosed(first, last)
        .mapToObj(seed -> {
          var report = run(seed, Guard.ALL);
          assertThat(report.violation()).as("seed %d", seed).isEmpty();
          return report;
        })
        .toList();
  }

  private static Report run(long seed, Set<Guard> guards) {
    return new MembershipSimulation(seed, guards, null).run();
  }
}
