package io.sampo.cluster.control.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.model.StandbyLink;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CatalogFingerprintTest {
  private static boolean changes(CatalogState state, CatalogCommand command) {
    return !CatalogFingerprint.of(state)
        .equals(CatalogFingerprint.of(CatalogFixtures.after(state, command)));
  }

  @ParameterizedTest
  @CsvSource({
    "mine, true",
    "sampo/quotas, true",
    "sampo/backups/schedules/daily, true",
    "sampo/backups/runs/daily, false",
    "sampo/peer/1, false"
  })
  void onlyTheKeysThatUsersDefineCount(String key, boolean counts) {
    assertThat(changes(CatalogState.EMPTY, new CatalogCommand.SetKey(key, "{}"))).isEqualTo(counts);
  }

  @Test
  void followingAndPromotingCountButANewTermDoesNot() {
    var link = new StandbyLink(new UUID(1, 1), "east", List.of(), 1, null, null);
    var standby = CatalogFixtures.after(CatalogState.EMPTY, StandbyKey.LINK.set(link));

    assertThat(changes(CatalogState.EMPTY, StandbyKey.LINK.set(link))).isTrue();
    assertThat(changes(standby, StandbyKey.LINK.remove())).isTrue();
    assertThat(changes(standby, StandbyKey.LINK.set(link.withTerm(2)))).isFalse();
  }
}
