package io.sampo.cluster.control.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Simulates a Raft group under faults. Committed entries must survive in the same order on all
 * members, and the members must converge after the faults end. {@code -Dseed=N} runs one seed.
 */
class ConsensusSimTest {
  private static final long SEEDS = 300;

  @Test
  @Timeout(300)
  void committedEntriesSurviveAndAllMembersConverge() {
    var only = Long.getLong("seed");
    var failures = new ArrayList<String>();
    for (long seed = only == null ? 1 : only; seed <= (only == null ? SEEDS : only); seed++) {
      var report =
          new RaftSimulation(seed, RaftSimulation.STEPS, RaftSimulation.InjectedBug.NOTHING, null)
              .run();
      report
          .violation()
          .ifPresent(what -> failures.add(what + System.lineSeparator() + report.command()));
    }
    assertThat(failures).isEmpty();
  }

  @Test
  void aSeedIsDeterministic() {
    for (var seed = 1; seed <= 5; seed++) {
      var first =
          new RaftSimulation(seed, RaftSimulation.STEPS, RaftSimulation.InjectedBug.NOTHING, null)
              .run();
      var again =
          new RaftSimulation(seed, RaftSimulation.STEPS, RaftSimulation.InjectedBug.NOTHING, null)
              .run();

      assertThat(again).isEqualTo(first);
    }
  }
}
