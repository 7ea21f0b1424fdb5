package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.cluster.api.collections.ReplicaChangeRequest;
import io.sampo.cluster.api.collections.ReshardingControlRequest;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.CollectionDiff;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.OptimizersConfig.OptimizationThreads;
import io.sampo.storage.schema.ShardingMethod;
import io.sampo.transfer.model.TransferMethod;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that {@code prevent_unoptimized} hides no point that was visible before it was copied. The
 * optimizers are off, so a hidden point would stay hidden, unless a test switches them on.
 */
@Timeout(90)
class CopiedPointsVisibilityTest {
  private static final int POINTS = 1000;
  private static final ShardKey SHARED = new ShardKey.Name("shared");
  private static final ShardKey TENANT = new ShardKey.Name("tenant");
  private static final ShardKeySelector CLIENT = new ShardKeySelector(List.of(TENANT), SHARED);

  @TempDir Path folder;
  private final List<TestNode> peers = new ArrayList<>();
  private TestNode first;

  @BeforeEach
  void start() throws IOException {
    TestNode.startAll(folder, 2, peers);
    first = peers.getFirst();
    first.create(1, null, ShardingMethod.CUSTOM);
    createKey(SHARED, null);
    optimize(false);
    write(0, POINTS);
    // The option affects only new segments, such as those that receive the copies.
    optimize(true);
  }

  @AfterEach
  void stop() {
    peers.reversed().forEach(TestNode::close);
  }

  @Test
  void aReshardingKeepsPointsVisible() {
    for (int shards : List.of(3, 2)) {
      var start = ReshardingControlRequest.Start.to(shards, SHARED);
      get(first.node().collections().reshard("c", start, null));

      assertAllVisibleUntil(entry -> entry.resharding() == null);
    }
  }

  @Test
  @Tag("extended")
  void aReshardingDoesNotWaitForOptimizersThatWereSwitchedOff() {
    var collections = first.node().collections();
    get(collections.reshard("c", ReshardingControlRequest.Start.to(2, SHARED), null));
    assertAllVisibleUntil(entry -> entry.resharding() == null);
    var thread = new OptimizationThreads.Fixed(1);
    update(new OptimizersConfig(null, null, null, null, null, null, null, thread, null));
    Polling.await(() -> get(collections.info("c")).status() == CollectionInfo.Status.GREEN);
    optimize(true);

    get(collections.reshard("c", ReshardingControlRequest.Start.to(1, SHARED), null));

    assertAllVisibleUntil(entry -> entry.resharding() == null);
  }

  @Test
  void aTenantsMoveKeepsPointsVisibleAndLaterOnesAreHidden() {
    createKey(TENANT, ReplicaState.PARTIAL);
    change(new ReplicaChangeRequest.CopyPoints(SHARED, TENANT, Filter.ALL));
    assertAllVisibleUntil(entry -> entry.transfers().isEmpty());

    write(POINTS, 2 * POINTS);
    Polling.await(() -> get(first.node().collections().info("c")).deferredPoints() == POINTS);
    assertThat(count()).isEqualTo(POINTS);
  }

  @ParameterizedTest
  @EnumSource(names = {"STREAM_RECORDS", "SNAPSHOT"})
  void aReplicasMoveKeepsPointsVisible(TransferMethod method) {
    var shard = entry().shardIds().getFirst();
    var route =
        new ReplicaChangeRequest.TransferRoute(shard, null, first.id(), peers.getLast().id());
    change(new ReplicaChangeRequest.Transfer(route, false, method));

    assertAllVisibleUntil(entry -> entry.transfers().isEmpty());
  }

  @Test
  @Tag("extended")
  void aMoveOfPointsHandsOverAnIndexedTarget() {
    var thread = new OptimizationThreads.Fixed(1);
    update(new OptimizersConfig(null, null, null, null, null, null, null, thread, false));
    var shard = entry().shardIds().getFirst();
    var route =
        new ReplicaChangeRequest.TransferRoute(shard, null, first.id(), peers.getLast().id());
    change(new ReplicaChangeRequest.Transfer(route, false, TransferMethod.STREAM_RECORDS));
    assertThat(indexedAfterTransfer()).isEqualTo(POINTS);

    createKey(TENANT, ReplicaState.PARTIAL);
    change(new ReplicaChangeRequest.CopyPoints(SHARED, TENANT, Filter.ALL));
    assertThat(indexedAfterTransfer()).isEqualTo(2 * POINTS);
  }

  private long indexedAfterTransfer() {
    var catalog = first.node().metadataPlane().metadata().catalog();
    get(catalog.await(state -> state.require("c").transfers().isEmpty(), TestNode.PATIENCE));
    return get(first.node().collections().info("c")).indexedVectorsCount();
  }

  private void assertAllVisibleUntil(Predicate<CollectionEntry> isOver) {
    Polling.await(() -> {
      boolean wasOver = isOver.test(entry());
      assertThat(count()).isEqualTo(POINTS);
      return wasOver;
    });
  }

  private CollectionEntry entry() {
    return first.node().catalog().resolve("c").orElseThrow();
  }

  private long count() {
    var count = new PointRead.Count(Filter.ALL, true, CLIENT);
    return get(first.node().points().read("c", count, ReadOptions.DEFAULT));
  }

  private void change(ReplicaChangeRequest change) {
    get(first.node().collections().changeShards("c", change, null));
  }

  private void createKey(ShardKey key, @Nullable ReplicaState initial) {
    var wanted = new NewShardKey(key, 1, 1, List.of(first.id()), initial);
    get(first.node().collections().createShardKey("c", wanted, null));
  }

  private void optimize(boolean hides) {
    update(
        new OptimizersConfig(null, null, null, null, null, 1L, null, null, hides)
            .over(OptimizersConfig.OFF));
  }

  private void update(OptimizersConfig optimizers) {
    get(
        first
            .node()
            .collections()
            .update(
                "c",
                new CollectionDiff(null, null, null, optimizers, null, null, null, null, null),
                null));
  }

  private void write(long from, long to) {
    var points =
        LongStream.range(from, to)
            .mapToObj(id ->
                new Point(
                    PointId.num(id),
                    Map.of("", new VectorValue.Dense(new float[] {id, 1})),
                    Payload.EMPTY))
            .toList();
    var upsert = new UpdateRequest.Upsert(points, UpdateRequest.UpdateMode.UPSERT, null, CLIENT);
    // A write that waits for hidden points would time out.
    var options = UpdateFixtures.options(from == 0, WriteOptions.Ordering.WEAK);
    get(first.node().points().update("c", upsert, options));
  }
}
