package io.sampo.cluster.data.custody;

import static io.sampo.cluster.control.catalog.CatalogFixtures.with;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.membership.BalancerState;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RetentionWindowTest {
  private static final PeerId SELF = new PeerId(1);
  private static final Duration LENGTH = Duration.ofMinutes(2);

  private long nanos;
  private boolean hasRoom = true;
  private boolean isCurrent = true;
  private CatalogState state = CatalogState.EMPTY;
  private final RetentionWindow window =
      new RetentionWindow(SELF, LENGTH, () -> nanos, () -> hasRoom, () -> state, () -> isCurrent);

  @Test
  void itEndsOnTimeUnlessTheCatalogMayBeOutdated() {
    nanos = LENGTH.toNanos() - 1;
    assertThat(window.covers(0)).isTrue();
    nanos++;
    assertThat(window.covers(0)).isFalse();
    isCurrent = false;
    assertThat(window.covers(0)).isTrue();
  }

  @Test
  void aLowDiskEndsIt() {
    hasRoom = false;

    assertThat(window.covers(0)).isFalse();
  }

  @Test
  void aDrainEndsItOnceTheLastReplicaHasLeft() {
    state = drainedWithReplicaOn(1);
    assertThat(window.covers(0)).isTrue();
    state = drainedWithReplicaOn(2);
    assertThat(window.covers(0)).isFalse();
  }

  private static CatalogState drainedWithReplicaOn(long peer) {
    return CatalogFixtures.after(
        with(List.of(Map.of(peer, ReplicaState.ACTIVE)), List.of()),
        BalancerState.drain(SELF, true));
  }
}
