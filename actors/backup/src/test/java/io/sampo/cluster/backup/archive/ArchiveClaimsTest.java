package io.sampo.cluster.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CatalogState;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ArchiveClaimsTest {
  private static final UUID COLLECTION = new UUID(1, 1);

  private CatalogState state = CatalogState.EMPTY;

  private void announce(long millis, boolean isMetadata) {
    var command = ArchiveClaims.announce(state, COLLECTION, millis, isMetadata);
    state = CatalogFixtures.after(state, command);
  }

  @Test
  void keepsOnlyTheLastOfARunOfMetadataChanges() {
    announce(1_000, false);
    announce(2_000, true);
    announce(4_000, true);
    announce(5_000, false);
    announce(6_000, false);

    assertThat(ArchiveClaims.announcements(state, COLLECTION))
        .containsExactly(1_000L, 4_000L, 5_000L, 6_000L);
  }
}
