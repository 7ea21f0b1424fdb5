package io.sampo.shard.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.shard.model.ReplicaState;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaTransitionsTest {
  /**
   * Lists the states that have restricted predecessors. The states that a transfer sets can follow
   * any state.
   */
  @ParameterizedTest
  @CsvSource({
    "ACTIVE, INITIALIZING PARTIAL LISTENER RESHARDING RESHARDING_SCALE_DOWN ACTIVE_READ",
    "LISTENER, ACTIVE RESHARDING RESHARDING_SCALE_DOWN",
    "RESHARDING, ACTIVE RESHARDING_SCALE_DOWN",
    "RESHARDING_SCALE_DOWN, ACTIVE RESHARDING",
    "ACTIVE_READ, RECOVERY",
    "INITIALIZING, ''",
    "MANUAL_RECOVERY, ''",
  })
  void oneStateFollowsThese(ReplicaState to, String from) {
    assertThat(
            Arrays.stream(ReplicaState.values())
                .filter(state -> state != to && ReplicaTransitions.allows(state, to))
                .map(Enum::name)
                .collect(Collectors.joining(" ")))
        .isEqualTo(from);
  }
}
