package io.sampo.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Simulates a Raft group under faults. Committed entries must survive in the same order on all
 * members, and the members must converge after the faults end. {@code -Dseed=N} runs one seed.
 */
class ConsensusSimTest {

  @Test
  @Timeout(300)
  void committedEntriesSurviveAndAllMembersConverge() {
    runSeeds(Long.getLong("seed", 1), Long.getLong("seed", 15));
  }

  @Test
  @Tag("long")
  @Timeout(300)
  void committedEntriesSurviveWithMoreSeeds() {
    runSeeds(16, 300);
  }

  @Test
  void aMemberThatWasNotRestoredFollowsTheSecondLeaderOfItsTerm() {
    runSeeds(3930, 3930);
  }

  @Test
  void aMemberThatVotesAfterALossMakesTheGroupForgetAnEntry() {
    var bug = RaftSimulation.InjectedBug.NO_REFILL;
    var violation =
        LongStream.rangeClosed(1, 15)
            .mapToObj(seed -> new RaftSimulation(seed, 0, bug, null).run().violation())
            .flatMap(Optional::stream)
            .findFirst();

    assertThat(violation.orElseThrow()).startsWith("OneHistory");
  }

  @Test
  void restoredMembersEndWithDifferentEntriesWithoutTheirHistories() {
    var bug = RaftSimulation.InjectedBug.without(MicroRaftWorkaroundFlag.FORKED_HISTORY);

    var violation =
        LongStream.rangeClosed(1, 50)
            .mapToObj(seed -> new RaftSimulation(seed, 0, bug, null).run().violation())
            .flatMap(Optional::stream)
            .filter(what -> what.startsWith("Restore"))
            .findFirst();

    assertThat(violation).isPresent();
  }

  private static void runSeeds(long first, long last) {
    var failures = new ArrayList<String>();
    for (long seed = first; seed <= last; seed++) {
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
