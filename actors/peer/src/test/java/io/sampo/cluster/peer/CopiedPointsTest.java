package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.cluster.api.collections.ReplicaChangeRequest;
import io.sampo.cluster.api.collections.ReshardingControlRequest;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.api.points.UpdateOptions;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.ShardingMethod;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests moving a tenant's points to a dedicated shard key while clients read and write. */
@Timeout(90)
class CopiedPointsTest {
  private static final ShardKey SHARED = new ShardKey.Name("shared");
  private static final ShardKey TENANT = new ShardKey.Name("tenant");
  private static final ShardKeySelector CLIENT = new ShardKeySelector(List.of(TENANT), SHARED);

  @TempDir Path folder;

  private static void create(TestNode peer) {
    peer.create(1, null, ShardingMethod.CUSTOM);
    key(peer, SHARED, null);
    key(peer, TENANT, ReplicaState.PARTIAL);
  }

  private static void key(TestNode peer, ShardKey key, @Nullable ReplicaState initial) {
    var wanted = new NewShardKey(key, 1, 1, null, initial);
    get(peer.node().collections().createShardKey("c", wanted, null));
  }

  /** Writes a range of points. {@code tenant} is 1 for the tenant being moved, and 0 for others. */
  private static void write(TestNode peer, ShardKeySelector keys, int tenant, long from, long to) {
    var upsert =
        new UpdateRequest.Upsert(
            points(tenant, from, to), UpdateRequest.UpdateMode.UPSERT, null, keys);
    get(peer.node().points().update("c", upsert, UpdateFixtures.WAIT));
  }

  private static List<Point> points(int tenant, long from, long to) {
    return LongStream.range(from, to)
        .mapToObj(id ->
            new Point(
                PointId.num(id),
                Map.of("", new VectorValue.Dense(new float[] {id, 1})),
                Payloads.encode(Map.of("tenant", (long) tenant))))
        .toList();
  }

  private static long count(TestNode peer, ShardKeySelector keys) {
    return get(
        peer.node()
            .points()
            .read("c", new PointRead.Count(Filter.ALL, true, keys), ReadOptions.DEFAULT));
  }

  private static Filter ofTenant() {
    return Filter.must(Condition.Field.match("tenant", new Condition.Match.Int(1)));
  }

  private static void copy(TestNode peer, ShardKey from, ShardKey to) {
    var change = new ReplicaChangeRequest.CopyPoints(from, to, ofTenant());
    get(peer.node().collections().changeShards("c", change, null));
  }

  @Test
  void noWriteIsLostWhenATenantGetsItsOwnShard() throws IOException {
    try (var first = TestNode.start(folder, 1, FreePortAllocator.next(), Optional.empty(), 0);
        var second =
            TestNode.start(folder, 2, FreePortAllocator.next(), Optional.of(first.uri()), 0)) {
      create(first);
      var shared = new ShardKeySelector(List.of(SHARED), null);
      var tenant = new ShardKeySelector(List.of(TENANT), null);
      write(first, shared, 0, 0, 2000);
      write(first, CLIENT, 1, 10_000, 13_000);
      assertThat(count(first, shared)).isEqualTo(5000);
      assertThatThrownBy(() -> copy(first, SHARED, new ShardKey.Name("x")))
          .hasMessageContaining("Sharding key \"x\" does not exist for collection c");

      copy(first, SHARED, TENANT);
      long next = 13_000;
      long gone = 10_000;
      var cluster = get(first.node().cluster().collection("c"));
      while (!cluster.transfers().isEmpty()) {
        write(next % 2 == 0 ? first : second, CLIENT, 1, next, next + 11);
        next += 11;
        var delete =
            new UpdateRequest.Delete(new PointSelector.Ids(List.of(PointId.num(gone++))), CLIENT);
        get(first.node().points().update("c", delete, UpdateFixtures.WAIT));
        assertThat(count(second, CLIENT) - (next - gone)).isIn(0L, 2000L);
        cluster = get(first.node().cluster().collection("c"));
      }
      // The tenant's shard takes over shortly after the transfer ends. The shared shard then gets
      // no more of its writes.
      do {
        write(first, CLIENT, 1, next, ++next);
        assertThat(count(first, tenant)).isEqualTo(next - gone);
        assertThat(count(second, tenant)).isEqualTo(next - gone);
      } while (count(second, shared) >= next - gone + 2000);
    }
  }

  @Test
  @Tag("extended")
  void aPeerWithALateCatalogReadsEveryAcknowledgedWrite() throws IOException {
    var peers = new ArrayList<TestNode>();
    var beforeRecovery = new CompletableFuture<Void>();
    var beforeActiveRead = new CompletableFuture<Void>();
    try {
      TestNode.startAll(folder, 3, peers);
      var first = peers.getFirst();
      var late = peers.getLast();
      createOn(first, first);
      write(first, CLIENT, 1, 0, 10);
      late.node()
          .metadataPlane()
          .metadata()
          .catalog()
          .guardCollections(state -> {
            if (isTenant(state, ReplicaState.RECOVERY)) {
              beforeRecovery.join();
            } else if (isTenant(state, ReplicaState.ACTIVE_READ)) {
              beforeActiveRead.join();
            }
          });

      copy(first, SHARED, TENANT);
      awaitTenant(first, ReplicaState.RECOVERY);
      var deletion = first.node().points().update("c", delete(0), UpdateFixtures.WAIT);
      beforeRecovery.complete(null);
      awaitTenant(first, ReplicaState.ACTIVE_READ);

      // The second only gives a premature response the time to arrive.
      boolean isAcknowledged =
          get(
              deletion
                  .thenApply(_ -> true)
                  .toCompletableFuture()
                  .completeOnTimeout(false, 1, TimeUnit.SECONDS));
      assertThat(count(late, CLIENT)).isEqualTo(isAcknowledged ? 9 : 10);

      beforeActiveRead.complete(null);
      get(deletion);
      assertThat(count(late, CLIENT)).isEqualTo(9);
    } finally {
      beforeRecovery.complete(null);
      beforeActiveRead.complete(null);
      peers.reversed().forEach(TestNode::close);
    }
  }

  @Test
  void aBatchMatchesTheReceiptsThatAnOlderReleaseStored() throws IOException {
    try (var peer = TestNode.start(folder, 1, FreePortAllocator.next(), Optional.empty(), 0)) {
      createOn(peer, peer);
      var points = peer.node().points();
      var batch = List.of(upsert(0, 2, UpdateRequest.UpdateMode.UPSERT), delete(0));
      // 0.3.0 stored one receipt per operation under these keys, and none for the batch.
      get(points.update("c", batch.get(0), keyed("key 0")));
      get(points.update("c", batch.get(1), keyed("key 1")));
      get(points.update("c", delete(1), UpdateFixtures.WAIT));

      get(points.updateBatch("c", batch, keyed("key")));

      assertThat(count(peer, CLIENT)).isZero();
    }
  }

  @Test
  void idempotencyKeysMoveWithTheTenant() throws IOException {
    try (var first = TestNode.start(folder, 1, FreePortAllocator.next(), Optional.empty(), 0);
        var second =
            TestNode.start(folder, 2, FreePortAllocator.next(), Optional.of(first.uri()), 0)) {
      createOn(first, second);
      var points = second.node().points();
      var upsert = upsert(0, 10, UpdateRequest.UpdateMode.UPSERT);
      var insert = upsert(5, 20, UpdateRequest.UpdateMode.INSERT_ONLY);
      var batch = List.of(upsert(20, 30, UpdateRequest.UpdateMode.UPSERT), delete(0));
      Runnable send =
          () -> {
            get(points.update("c", upsert, keyed("plain")));
            assertThat(get(points.update("c", insert, keyed("conditional"))).changed())
                .isEqualTo(10);
            get(points.updateBatch("c", batch, keyed("batch")));
          };
      // The receipts stem from another hash ring than the source has when the tenant moves.
      reshard(first, SHARED, 2);
      send.run();
      reshard(first, SHARED, 1);
      var later = upsert(30, 40, UpdateRequest.UpdateMode.UPSERT);
      get(points.update("c", later, keyed("later")));
      var all = new UpdateRequest.Delete(new PointSelector.Matching(Filter.ALL), CLIENT);
      get(points.update("c", all, UpdateFixtures.WAIT));

      copy(first, SHARED, TENANT);
      awaitTenant(second, ReplicaState.ACTIVE);

      for (int shards = 1; shards <= 2; shards++) {
        if (shards > 1) {
          reshard(first, TENANT, shards);
        }
        send.run();
        get(points.update("c", later, keyed("later")));
        assertThat(count(second, CLIENT)).isZero();
        assertThatThrownBy(() -> get(points.update("c", upsert, keyed("batch"))))
            .hasMessageContaining("already used");
      }
    }
  }

  /** Creates the shared key on {@code peer}, and the tenant's on {@code target}. */
  private static void createOn(TestNode peer, TestNode target) {
    peer.create(1, null, ShardingMethod.CUSTOM);
    for (var key :
        List.of(
            new NewShardKey(SHARED, 1, 1, List.of(peer.id()), null),
            new NewShardKey(TENANT, 1, 1, List.of(target.id()), ReplicaState.PARTIAL))) {
      get(peer.node().collections().createShardKey("c", key, null));
    }
  }

  private static UpdateOptions keyed(String key) {
    return UpdateFixtures.withKey(UpdateFixtures.WAIT, key);
  }

  private static UpdateRequest upsert(long from, long to, UpdateRequest.UpdateMode mode) {
    return new UpdateRequest.Upsert(points(1, from, to), mode, null, CLIENT);
  }

  private static UpdateRequest delete(long id) {
    return new UpdateRequest.Delete(new PointSelector.Ids(List.of(PointId.num(id))), CLIENT);
  }

  private static void reshard(TestNode peer, ShardKey key, int shards) {
    get(
        peer.node()
            .collections()
            .reshard("c", ReshardingControlRequest.Start.to(shards, key), null));
    Polling.await(() -> {
      var entry = peer.node().catalog().resolve("c").orElseThrow();
      return entry.resharding() == null && entry.key(key).orElseThrow().shards().size() == shards;
    });
  }

  private static void awaitTenant(TestNode peer, ReplicaState state) {
    Polling.await(() -> isTenant(peer.node().catalog(), state));
  }

  private static boolean isTenant(CatalogState catalog, ReplicaState state) {
    var entry = catalog.resolve("c").orElseThrow();
    return entry
        .shards()
        .getOrDefault(entry.key(TENANT).orElseThrow().firstShard(), Map.of())
        .containsValue(state);
  }
}
