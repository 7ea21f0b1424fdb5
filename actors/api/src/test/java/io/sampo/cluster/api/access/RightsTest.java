package io.sampo.cluster.api.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.access.Rights.Level;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class RightsTest {
  private static final Rights CHOSEN =
      new Rights.PerCollection(
          Map.of("r", Level.READ, "prw", Level.POINTS, "rw", Level.ALL), Map.of());

  @ParameterizedTest
  @EnumSource
  void globalReadAccessAllowsNoChanges(RequiredAccess need) {
    assertThat(Rights.ALL.rejection(need, "c")).isEmpty();
    assertThat(Rights.READ.rejection(need, "c").isPresent()).isEqualTo(need.changes());
  }

  @ParameterizedTest
  @CsvSource({
    "OPEN, , ",
    "ANY, , ",
    "READ, r, ",
    "READ, prw, ",
    "READ, rw, ",
    "READ, other, Access to collection other is required",
    "INSPECT, r, ",
    "INSPECT, prw, Only points access is allowed for collection prw",
    "INSPECT, rw, ",
    "CHANGE_POINTS, r, Write access to collection r is required",
    "CHANGE_POINTS, prw, ",
    "CHANGE_POINTS, rw, ",
    "CHANGE_COLLECTION, r, Write access to collection r is required",
    "CHANGE_COLLECTION, prw, Only points access is allowed for collection prw",
    "CHANGE_COLLECTION, rw, ",
    "CHANGE_COLLECTION, other, Access to collection other is required",
    "READ_ALL, rw, Global access is required",
    "MANAGE, rw, Global access is required",
    "READ, , Global access is required"
  })
  void rightsToSomeCollectionsEndThere(RequiredAccess need, String collection, String rejection) {
    var said = CHOSEN.rejection(need, collection);
    if (rejection == null) {
      assertThat(said).isEmpty();
    } else {
      assertThat(said).contains(rejection);
    }
  }
}
