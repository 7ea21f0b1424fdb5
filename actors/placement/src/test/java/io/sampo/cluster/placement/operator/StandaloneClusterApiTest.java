package io.sampo.cluster.placement.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.cluster.CollectionClusterInfo;
import io.sampo.cluster.api.cluster.CollectionClusterInfo.LocalShard;
import io.sampo.cluster.api.cluster.CollectionClusterInfo.RemoteShard;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RecentCommandOutcomes;
import io.sampo.cluster.control.membership.CollectionClusterInfoProvider;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.hosting.RegistryFixture;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.schema.WalConfig;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class StandaloneClusterApiTest {
  private static final PeerId SELF = new PeerId(5);

  private final CompletableFuture<Void> loaded = new CompletableFuture<>();
  private boolean applies = true;
  private final StandaloneClusterApi cluster =
      new StandaloneClusterApi(
          new CollectionClusterInfoProvider(
              catalog(), RegistryFixture.empty(), SELF, Runnable::run, Runnable::run),
          loaded.minimalCompletionStage(),
          () -> applies,
          SystemScheduler.INSTANCE);

  @Test
  void rejectsWhatNeedsACluster() {
    assertThat(cluster.status()).isEmpty();
    for (ThrowingCallable call :
        List.<ThrowingCallable>of(
            () -> cluster.recover().toCompletableFuture().join(),
            () -> cluster.removePeer(SELF, true, null).toCompletableFuture().join(),
            cluster::metadataKeys,
            () -> cluster.metadata("a"),
            () -> cluster.putMetadata("a", "1", false, null).toCompletableFuture().join())) {
      assertThatThrownBy(call).hasMessageEndingWith("Qdrant is running in standalone mode");
    }
    assertThatThrownBy(() -> cluster.telemetry(3, null).toCompletableFuture().join())
        .hasMessageEndingWith("Service internal error: Could not get telemetry from cluster");
  }

  @Test
  void reportsReplicasByWhereTheyAreAlsoUnderAnAlias() {
    assertThat(cluster.collection("other").toCompletableFuture().join())
        .isEqualTo(
            new CollectionClusterInfo(
                SELF,
                2,
                List.of(new LocalShard(0, null, 0, ReplicaState.ACTIVE)),
                List.of(
                    new RemoteShard(0, null, new PeerId(3), ReplicaState.DEAD),
                    new RemoteShard(0, null, new PeerId(9), ReplicaState.ACTIVE),
                    new RemoteShard(1, null, new PeerId(9), ReplicaState.PARTIAL)),
                List.of(),
                Map.of(),
                null,
                null));
    assertThatThrownBy(() -> cluster.collection("nope").toCompletableFuture().join())
        .hasMessageEndingWith("Not found: Collection `nope` doesn't exist!");
  }

  @Test
  void isReadyOnceEveryShardServesAndNeverIfOneCannot() {
    assertThat(ready()).isFalse();
    loaded.complete(null);
    assertThat(ready()).isTrue();

    var broken =
        new StandaloneClusterApi(
            new CollectionClusterInfoProvider(
                catalog(), RegistryFixture.empty(), SELF, Runnable::run, Runnable::run),
            CompletableFuture.failedStage(new IllegalStateException("damaged")),
            () -> applies,
            SystemScheduler.INSTANCE);
    assertThat(broken.ready(Duration.ofMinutes(1)).toCompletableFuture().join()).isFalse();
  }

  @Test
  void isUnreadyWhileMetadataCannotBeApplied() {
    loaded.complete(null);

    applies = false;

    assertThat(ready()).isFalse();
  }

  private boolean ready() {
    return cluster.ready(Duration.ofMillis(10)).toCompletableFuture().join();
  }

  private static Catalog catalog() {
    var shards = new TreeMap<Integer, Map<Long, ReplicaState>>();
    shards.put(0, Map.of(9L, ReplicaState.ACTIVE, 5L, ReplicaState.ACTIVE, 3L, ReplicaState.DEAD));
    shards.put(1, Map.of(9L, ReplicaState.PARTIAL));
    var entry =
        new CollectionEntry(
            "c", new UUID(0, 1), config(), Map.of(), shards, List.of(), List.of(), 0);
    var state =
        new CatalogState(
            1,
            new TreeMap<>(Map.of("c", entry)),
            new TreeMap<>(Map.of("other", "c")),
            new TreeMap<>(),
            RecentCommandOutcomes.NONE);
    return new Catalog(state, SystemScheduler.INSTANCE);
  }

  private static CollectionConfig config() {
    return new CollectionConfig(
        new CollectionParams(
            VectorsConfig.unnamed(VectorParams.of(4, Distance.COSINE)),
            Map.of(),
            2,
            null,
            1,
            1,
            null,
            null,
            true,
            null,
            null,
            null,
            null),
        HnswConfig.DEFAULTS,
        OptimizersConfig.DEFAULTS,
        WalConfig.DEFAULTS,
        null,
        null,
        null,
        null);
  }
}
