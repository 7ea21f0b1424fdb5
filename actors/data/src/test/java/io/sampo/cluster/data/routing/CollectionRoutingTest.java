package io.sampo.cluster.data.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.Allocations;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.RandomHistory;
import io.sampo.cluster.control.catalog.ReshardingEntry;
import io.sampo.cluster.control.catalog.ReshardingRules;
import io.sampo.cluster.control.catalog.ReshardingStage;
import io.sampo.cluster.control.catalog.ShardKeyFixtures;
import io.sampo.cluster.data.routing.replica.RemoteShardClient;
import io.sampo.cluster.data.routing.write.ReshardingWriteFence;
import io.sampo.cluster.data.routing.write.RouterDependencies;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.transfer.model.TransferMethod;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CollectionRoutingTest {
  private static final PeerId SELF = new PeerId(1);

  static RoutingTable table(Catalog catalog) {
    var peers = ClusterMembershipView.alone(SELF);
    var replication = StubReplication.of(catalog, SELF, peers);
    var remote =
        (RemoteShardClient)
            Proxy.newProxyInstance(
                RemoteShardClient.class.getClassLoader(),
                new Class<?>[] {RemoteShardClient.class},
                (_, method, _) -> {
                  throw new UnsupportedOperationException(method.getName());
                });
    return new RoutingTable(
        catalog,
        new RouterDependencies(
            _ -> Optional.empty(),
            remote,
            replication.sets(),
            peers,
            _ -> false,
            replication.writeLeader(),
            replication.verifier(),
            replication.deactivation(),
            new ReshardingWriteFence(catalog),
            _ -> {},
            SystemScheduler.INSTANCE));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void updatedRoutesFollowTheCatalog(long seed) {
    var history = new RandomHistory(seed);
    var catalog = new Catalog(CatalogState.EMPTY, SystemScheduler.INSTANCE);
    var table = table(catalog);
    for (int step = 0; step < 300; step++) {
      catalog.publish(history.next());
      for (var entry : catalog.state().collections().values()) {
        var routes = table.of(entry.name());
        var readers = new ArrayList<ShardId>();
        if (entry.isKeyed()) {
          entry.keys().forEach(key -> readers.addAll(assertWriters(routes, key.key())));
          readers.removeIf(shard -> !entry.hasActive(shard));
        } else {
          readers.addAll(assertWriters(routes, null));
        }
        assertThat(routes.readers(null).stream().map(ShardReadTarget::shard).toList())
            .isEqualTo(readers);
      }
    }
  }

  /** Checks the shards that a key's writes go to, and returns those that its reads must go to. */
  private static List<ShardId> assertWriters(CollectionRouting routes, @Nullable ShardKey key) {
    var all = ReshardingRules.shards(routes.entry(), key);
    var resharded =
        Optional.ofNullable(routes.entry().resharding())
            .filter(change -> Objects.equals(change.key(), key));
    var added = resharded.map(change -> change.up() ? change.shards() : List.<ShardId>of());
    var removed = resharded.map(change -> change.up() ? List.<ShardId>of() : change.shards());
    var oldRing = all.stream().filter(shard -> !added.orElse(List.of()).contains(shard)).toList();
    var newRing = all.stream().filter(shard -> !removed.orElse(List.of()).contains(shard)).toList();
    var stage = resharded.map(ReshardingEntry::stage).orElse(ReshardingStage.MIGRATING_POINTS);
    assertThat(routes.writer(key).key()).isEqualTo(key);
    assertThat(routes.writer(key).shards())
        .isEqualTo(stage == ReshardingStage.WRITE_HASH_RING_COMMITTED ? newRing : oldRing);
    return stage.readsUseNewRing() ? newRing : oldRing;
  }

  @Test
  void routingToANewKeyCostsAboutTheSameAmongAHundredTimesAsMany() {
    assertThat(bytesToRouteToNewKey(10_000)).isLessThan(2 * bytesToRouteToNewKey(100));
  }

  private static long bytesToRouteToNewKey(int tenants) {
    var catalog = new Catalog(ShardKeyFixtures.withTenants(tenants), SystemScheduler.INSTANCE);
    var table = table(catalog);
    assertThat(table.of("c").entry().shardIds().stream().map(table.of("c")::router))
        .hasSize(tenants);
    return Allocations.of(() -> {
      int number = CatalogFixtures.entry(catalog.state()).keys().size() + 1;
      catalog.publish(
          CatalogFixtures.after(
              catalog.state(), ShardKeyFixtures.tenant(number, ReplicaState.ACTIVE)));
      assertThat(table.of("c").writer(new ShardKey.Num(number)).shards())
          .containsExactly(new ShardId(number));
    });
  }

  @Test
  void aRingIsKeptWhileOnlyReplicasChange() {
    var catalog = new Catalog(CatalogFixtures.withShards(4), SystemScheduler.INSTANCE);
    var table = table(catalog);
    var ring = table.of("c").writer(null);

    catalog.publish(
        CatalogFixtures.after(
            catalog.state(),
            new CatalogCommand.StartTransfer(
                CatalogFixtures.COLLECTION_ID,
                new ShardId(0),
                SELF,
                new PeerId(2),
                true,
                TransferMethod.SNAPSHOT)));

    assertThat(table.of("c").writer(null)).isSameAs(ring);
  }

  @Test
  void onlyTheRoutersOfMissingShardsAreEvicted() {
    var catalog = new Catalog(ShardKeyFixtures.withTenants(2), SystemScheduler.INSTANCE);
    var table = table(catalog);
    var ids =
        Stream.of(1, 2, 99)
            .map(ShardId::new)
            .map(CatalogFixtures.entry(catalog.state())::replica)
            .toList();
    var before = ids.stream().map(table::router).toList();

    catalog.publish(
        CatalogFixtures.after(
            catalog.state(), new CatalogCommand.DropShardKey("c", new ShardKey.Num(2))));

    assertThat(table.router(ids.get(0))).isSameAs(before.get(0));
    assertThat(table.router(ids.get(1))).as("dropped").isNotSameAs(before.get(1));
    assertThat(table.router(ids.get(2))).as("never listed").isNotSameAs(before.get(2));
  }
}
