package io.sampo.cluster.data.collection;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.data.routing.read.ReadRetryPolicy;
import io.sampo.cluster.data.routing.replica.RemoteShardClient;
import io.sampo.cluster.data.routing.replica.ReplicaStatusAndCounts;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.hosting.RegistryFixture;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.CollectionInfo.Status;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests how shard stats from several peers are aggregated into collection info. */
class CollectionInfoCollectorTest {
  private static ReplicaStatusAndCounts shard(Status status, @Nullable String error) {
    return new ReplicaStatusAndCounts(status, error, 10, 4, 2, 1, Map.of(), 3, 0, 0, null);
  }

  private static CollectionInfo sum(ReplicaStatusAndCounts... shards) {
    var entry =
        CatalogFixtures.entry(
            CatalogFixtures.with(List.of(Map.of(1L, ReplicaState.ACTIVE)), List.of()));
    return CollectionInfoCollector.sum(entry, Arrays.asList(shards));
  }

  @Test
  void aReplicaThatIsBeingFilledIsAskedAfterThoseThatServe() {
    var entry =
        CatalogFixtures.entry(
            CatalogFixtures.with(
                List.of(
                    Map.of(
                        1L,
                        ReplicaState.RECOVERY,
                        2L,
                        ReplicaState.ACTIVE,
                        3L,
                        ReplicaState.ACTIVE)),
                List.of()));
    var holders = Stream.of(1L, 4L, 3L, 2L).map(PeerId::new).toList();

    assertThat(CollectionInfoCollector.servingFirst(holders, entry, new ShardId(0)))
        .extracting(PeerId::value)
        .containsExactly(3L, 2L, 1L, 4L);
  }

  @Test
  void aNewShardThatIsNotOpenYetCountsAsEmpty() {
    var info = infoWithoutOpenReplica(ReplicaState.RESHARDING).join();

    assertThat(info.status()).isEqualTo(Status.YELLOW);
    assertThat(info.pointsCount()).isZero();
  }

  @Test
  void anActiveReplicaThatIsNotOpenYetIsAskedAgain() {
    var states = List.of(ReplicaState.ACTIVE, ReplicaState.INITIALIZING).iterator();
    var scheduler = SystemScheduler.INSTANCE;

    ReadRetryPolicy.patient(scheduler, scheduler.nanoTime() + Duration.ofMinutes(1).toNanos())
        .of(() -> infoWithoutOpenReplica(states.next()))
        .toCompletableFuture()
        .join();

    assertThat(states).isExhausted();
  }

  private static CompletableFuture<CollectionInfo> infoWithoutOpenReplica(ReplicaState state) {
    var self = new PeerId(1);
    var entry = CatalogFixtures.entry(CatalogFixtures.with(List.of(Map.of(1L, state)), List.of()));
    var replicas = RegistryFixture.empty();
    var others = stub(RemoteShardClient.class);
    var peers = ClusterMembershipView.alone(self);
    return new CollectionInfoCollector(self, replicas, others, peers, Runnable::run)
        .gather(entry, entry.shardIds())
        .toCompletableFuture();
  }

  /** Returns an instance that nobody may call. */
  private static <T> T stub(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, _) -> {
              throw new UnsupportedOperationException(method.getName());
            }));
  }

  @Test
  void aCollectionIsAsBadAsItsWorstShard() {
    var green = shard(Status.GREEN, null);
    var yellow = shard(Status.YELLOW, null);
    var grey = shard(Status.GREY, null);
    assertThat(sum(green, green).status()).isEqualTo(Status.GREEN);
    assertThat(sum(green, yellow, green).status()).isEqualTo(Status.YELLOW);
    assertThat(sum(grey, yellow, green).status()).isEqualTo(Status.GREY);
    assertThat(sum(grey, green).optimizerError()).isNull();

    var red = sum(shard(Status.RED, "no space left"), grey, green);
    assertThat(red.status()).isEqualTo(Status.RED);
    assertThat(red.optimizerError()).isEqualTo("no space left");
    assertThat(red.pointsCount()).isEqualTo(30);
    assertThat(red.deferredPoints()).isEqualTo(9);
  }
}
