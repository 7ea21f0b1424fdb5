package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KillFaultTest {

  @Test
  void acknowledgedChangesSurviveKillsAndDeletedPointsStayDeleted(@TempDir Path folder)
      throws Exception {
    assertNothingLost(folder, 2);
  }

  @Test
  @Tag("long")
  void survivesMoreKills(@TempDir Path folder) throws Exception {
    assertNothingLost(folder, 4);
  }

  private static void assertNothingLost(Path folder, int rounds) throws Exception {
    long seed = Long.getLong("seed", 20_261L);
    assertThat(KillRounds.run(folder, rounds, seed, System.out::println))
        .as("rerun with -Dseed=%d", seed)
        .isEmpty();
  }
}
