package io.sampo.cluster.standby;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FollowerSimTest {
  @Test
  void standbyConvergesUnderFaults() {
    assertThat(FollowerSimulation.failures(0, 200, Set.of())).isEmpty();
  }

  @Test
  @Tag("long")
  void standbyConvergesInTenThousandRuns() {
    assertThat(FollowerSimulation.failures(0, 10_000, Set.of())).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(FollowerSimulation.Guard.class)
  void failsWithoutGuard(FollowerSimulation.Guard guard) {
    assertThat(FollowerSimulation.failures(0, 2_000, Set.of(guard)).findFirst()).isPresent();
  }
}
