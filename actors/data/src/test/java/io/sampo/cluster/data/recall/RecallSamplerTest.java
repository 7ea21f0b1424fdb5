package io.sampo.cluster.data.recall;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.settings.ServiceKeys;
import io.sampo.cluster.control.catalog.CatalogEvent;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CatalogStateMachine;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.runtime.settings.NodeConfig;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.schema.WalConfig;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class RecallSamplerTest {
  private static final UUID COLLECTION = new UUID(0, 1);

  private CatalogState state = CatalogState.EMPTY;
  private long nowNanos;
  private int samples;
  private final RecallSampler sampler =
      new RecallSampler(
          new RecallSampler.Dependencies(
              () -> state,
              _ -> Optional.empty(),
              MemoryBudget.unlimited(),
              sample -> {
                samples++;
                sample.run();
              },
              () -> nowNanos,
              NodeConfig.DEFAULTS.with(ServiceKeys.RECALL_CPU_SHARE, 1.0)));

  private void define(VectorsConfig vectors) {
    var config =
        new CollectionConfig(
            new CollectionParams(
                vectors, Map.of(), 1, null, 1, 1, null, null, true, null, null, null, null),
            HnswConfig.DEFAULTS,
            OptimizersConfig.DEFAULTS,
            WalConfig.DEFAULTS,
            null,
            null,
            null,
            null);
    var entry =
        new CollectionEntry(
            "c", COLLECTION, config, Map.of(), new TreeMap<>(), List.of(), List.of(), 0);
    state =
        CatalogStateMachine.evolve(
            state, new CatalogEvent.CollectionCreated(state.index() + 1, entry));
    sampler.follow(state);
  }

  /** Returns true if a search is sampled, which the first one of a series never is. */
  private boolean continuesSeries() {
    nowNanos += Duration.ofHours(1).toNanos();
    int before = samples;
    var query = new VectorValue.Dense(new float[2]);
    var _ =
        sampler.offer(
            new ReplicaId(COLLECTION, new ShardId(0)),
            new ShardVectorSearchRequest("v", query, Filter.ALL, SearchParams.DEFAULT, null, 10));
    return samples > before;
  }

  @Test
  void aVectorThatIsCreatedAgainStartsANewSeries() {
    var params = VectorParams.of(2, Distance.DOT);
    define(new VectorsConfig(false, Map.of("v", params, "other", params)));
    assertThat(continuesSeries()).isFalse();
    define(new VectorsConfig(false, Map.of("v", params)));
    assertThat(continuesSeries()).isTrue();

    define(VectorsConfig.NONE);
    define(new VectorsConfig(false, Map.of("v", params)));

    assertThat(continuesSeries()).isFalse();
  }
}
