package io.sampo.cluster.control.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CatalogStateMachine;
import io.sampo.runtime.SystemScheduler;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that any committed metadata can be applied, stored and loaded again. */
class CommittedMetadataTest {
  private final MemoryStore store = new MemoryStore();
  private final ClusterStateHolder metadata =
      new ClusterStateHolder(ClusterState.EMPTY, SystemScheduler.INSTANCE);
  private final MetadataStateMachine state = new MetadataStateMachine(store, metadata);

  private void commitCollection(@Nullable Map<String, @Nullable Object> values) {
    var change =
        CatalogStateMachine.decide(
                CatalogState.EMPTY, MetadataFixtures.collection("c", values), Long.MAX_VALUE)
            .change(MetadataFixtures.id(1));
    state.apply(
        1,
        RaftLogEntryCodec.write(
            new RaftLogOperation.Append(0, MetadataFixtures.id(2), 0, List.of(change))));
  }

  @Test
  void extremeValuesSurviveTheLogTheStoreAndASnapshot() {
    var values = new HashMap<String, @Nullable Object>();
    values.put("numbers", Arrays.asList(1L, Long.MIN_VALUE, -0.0, 1e308, null));
    values.put("unsigned", BigInteger.TWO.pow(64).subtract(BigInteger.ONE));
    values.put("k".repeat(100_000), "long key");
    values.put("x" + "👍".repeat(5_000), "pairs across the generator's buffers");
    values.put("👍".repeat(5_000), true);

    commitCollection(values);

    var restarted = new ClusterStateHolder(ClusterState.EMPTY, SystemScheduler.INSTANCE);
    assertThat(new MetadataStateMachine(store, restarted).applied()).isEqualTo(1);
    var follower = new ClusterStateHolder(ClusterState.EMPTY, SystemScheduler.INSTANCE);
    new MetadataStateMachine(new MemoryStore(), follower).install(1, state.snapshot());
    for (var copy : List.of(metadata, restarted, follower)) {
      assertThat(copy.catalog().state().resolve("c").orElseThrow().config().metadata())
          .isEqualTo(values);
    }
  }

  @Test
  void aFailingListenerStopsNeitherTheLogNorOtherListeners() {
    var told = new ArrayList<String>();
    metadata.catalog().listenToCollections(_ -> fail());
    metadata.catalog().listen(_ -> fail());
    metadata.listen(_ -> fail());
    metadata.catalog().listenToCollections(_ -> told.add("collections"));
    metadata.catalog().listen(_ -> told.add("catalog"));
    metadata.listen(_ -> told.add("state"));

    commitCollection(null);

    assertThat(told).containsExactly("collections", "catalog", "state");
  }

  private static void fail() {
    throw new IllegalStateException("a bug in a listener");
  }
}
