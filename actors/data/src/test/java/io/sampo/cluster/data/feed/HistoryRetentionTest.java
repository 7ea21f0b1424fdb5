package io.sampo.cluster.data.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.runtime.ClusterClock;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.ShardId;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class HistoryRetentionTest {
  private static final ReplicaId HELD = new ReplicaId(new UUID(1, 1), new ShardId(0));
  private static final ReplicaId OTHER = new ReplicaId(new UUID(1, 1), new ShardId(1));

  @Test
  void retainsAllHistoryUntilTheCatalogIsLoaded() {
    var retention =
        new HistoryRetention(
            () -> CatalogState.EMPTY,
            id -> Optional.of(Instant.ofEpochMilli(5)).filter(_ -> id.equals(HELD)),
            ClusterClock.trusting(InstantSource.fixed(Instant.EPOCH)),
            InstantSource.fixed(Instant.EPOCH));
    assertThat(retention.sinceMillis(HELD.persistenceId())).isZero();
    assertThat(retention.sinceMillis(OTHER.persistenceId())).isZero();

    retention.markComplete();
    assertThat(retention.sinceMillis(HELD.persistenceId())).isEqualTo(5);
    assertThat(retention.sinceMillis(OTHER.persistenceId())).isEqualTo(Long.MAX_VALUE);
  }
}
