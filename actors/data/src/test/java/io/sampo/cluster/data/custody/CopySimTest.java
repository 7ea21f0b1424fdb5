package io.sampo.cluster.data.custody;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.data.custody.CopyRule.Action;
import io.sampo.cluster.data.custody.CopySimulation.Guard;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** After a change of the simulation, {@code ./dev sim copies --without GUARD} finds new seeds. */
class CopySimTest {
  private static List<String> failures(long seed, Set<Guard> without) {
    return CopySimulation.failures(seed, 1, without, false, new TreeMap<>()).toList();
  }

  @Test
  void copiesSurviveFaultsThatReachEveryAction() {
    var counts = new TreeMap<String, Integer>();

    // Only a few seeds in a hundred reinstall a copy, or move one to salvaged/.
    assertThat(CopySimulation.failures(70, 50, Set.of(), false, counts)).isEmpty();

    for (var action : Action.values()) {
      assertThat(counts.keySet())
          .as("%s", action)
          .anyMatch(event -> event.startsWith(action + " "));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "KEY_IN_RECORD, 107, a shard has the points of another",
    "ALL_PEERS, 169, promoted an older copy",
    "OPERATIONS, 10, lost the last copy of a point by COVERED",
    "UNKNOWN_IS_NOT_ABSENT, 305, lost the last copy of a point by COVERED",
    "HEIRS, 39, lost the last copy of a point by INHERITED"
  })
  void failsOnlyWithoutTheGuard(Guard guard, long seed, String violation) {
    assertThat(failures(seed, Set.of())).isEmpty();
    assertThat(failures(seed, Set.of(guard))).singleElement().asString().contains(violation);
  }
}
