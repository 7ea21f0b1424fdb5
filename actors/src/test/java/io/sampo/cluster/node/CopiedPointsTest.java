package io.sampo.cluster.node;

import static io.sampo.cluster.node.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.data.collection.api.NewShardKey;
import io.sampo.cluster.data.collection.api.ReplicaChangeRequest;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.ReadOptions;
import io.sampo.storage.model.ReadRequest;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.model.WriteOptions;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.ShardingMethod;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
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
    var points =
        LongStream.range(from, to)
            .mapToObj(
                id ->
                    new Point(
                        PointId.num(id),
                        Map.of("", new VectorValue.Dense(new float[] {id, 1})),
                        Payloads.encode(Map.of("tenant", (long) tenant))))
            .toList();
    var upsert = new UpdateRequest.Upsert(points, UpdateRequest.UpdateMode.UPSERT, null, keys);
    get(peer.node().points().update("c", upsert, WriteOptions.WAIT));
  }

  private static long count(TestNode peer, ShardKeySelector keys) {
    return get(
        peer.node()
            .points()
            .count("c", new ReadRequest.Count(Filter.ALL, true, keys), ReadOptions.DEFAULT));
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
        get(first.node().points().update("c", delete, WriteOptions.WAIT));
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
}
