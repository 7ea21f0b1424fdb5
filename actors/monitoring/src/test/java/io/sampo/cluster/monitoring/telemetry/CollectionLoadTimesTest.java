package io.sampo.cluster.monitoring.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class CollectionLoadTimesTest {
  private static final CatalogState STATE =
      CatalogFixtures.with(List.of(Map.of(1L, ReplicaState.ACTIVE)), List.of());

  private final AtomicLong nanos = new AtomicLong(1_000);
  private final CollectionLoadTimes times = new CollectionLoadTimes(nanos::get);

  @Test
  void measuresFromWhenACollectionIsKnownToItsFirstOpenReplica() {
    times.know(STATE);
    assertThat(times.of(CatalogFixtures.COLLECTION_ID)).isEmpty();
    nanos.addAndGet(30_000_000);
    times.know(STATE); // a later metadata change does not restart the timer
    times.opened(replica(0));
    nanos.addAndGet(9_000_000);
    times.opened(replica(1));

    assertThat(times.of(CatalogFixtures.COLLECTION_ID)).contains(Duration.ofMillis(30));
  }

  @Test
  void forgetsCollectionsThatAreGone() {
    times.know(STATE);
    times.opened(replica(0));
    times.know(CatalogState.EMPTY);
    assertThat(times.of(CatalogFixtures.COLLECTION_ID)).isEmpty();
    times.opened(replica(0)); // ignored: the collection is already gone
    times.know(STATE);
    assertThat(times.of(CatalogFixtures.COLLECTION_ID)).isEmpty();
  }

  private static ReplicaId replica(int shard) {
    return new ReplicaId(CatalogFixtures.COLLECTION_ID, new ShardId(shard));
  }
}
