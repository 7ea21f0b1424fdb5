package io.sampo.cluster.control.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.collections.AliasAction;
import io.sampo.cluster.control.metadata.MetadataFixtures;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.replication.ReplicaSetTracker;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the catalog's indexes and changes with scans, and bounds the cost of a command. */
class IncrementalCatalogTest {
  private static final int STEPS = 300;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void indexesAgreeWithScans(long seed) {
    var history = new RandomHistory(seed);
    for (int step = 0; step < STEPS; step++) {
      var state = history.next();
      var all = state.collections().values();

      assertThat(
              CatalogCodec.read(CatalogCodec.write(state, CatalogState.class), CatalogState.class))
          .isEqualTo(state);
      assertThat(List.copyOf(state.busyCollections()))
          .isEqualTo(
              all.stream()
                  .filter(entry ->
                      entry.resharding() != null
                          || !entry.transfers().isEmpty()
                          || !peers(entry, ReplicaState.DEAD::equals).isEmpty())
                  .toList());
      assertThat(state.hostingPeers())
          .isEqualTo(
              all.stream()
                  .flatMap(entry -> peers(entry, _ -> true).stream())
                  .collect(Collectors.toSet()));
      assertThat(state.collections().keySet()).containsAll(state.aliases().values());
      for (var entry : all) {
        assertThat(state.collection(entry.uuid())).containsSame(entry);
        assertIndexes(entry);
        assertThat(entry.keys().stream().map(ShardKeyEntry::key).toList())
            .isEqualTo(keysInCreationOrder(history.events(), entry.name()));
      }
    }
  }

  private static void assertIndexes(CollectionEntry entry) {
    assertThat(entry.peersWithDeadReplicas()).isEqualTo(peers(entry, ReplicaState.DEAD::equals));
    assertThat(List.copyOf(entry.unsettledShards()))
        .isEqualTo(
            entry.shards().entrySet().stream()
                .filter(shard ->
                    !Set.of(ReplicaState.ACTIVE, ReplicaState.LISTENER)
                        .containsAll(shard.getValue().values()))
                .map(shard -> new ShardId(shard.getKey()))
                .toList());
    assertThat(entry.shards().keySet().containsAll(entry.epochs().keySet())).isTrue();
    var keyed = new TreeSet<Integer>();
    for (var key : entry.keys()) {
      assertThat(entry.key(key.key())).contains(key);
      key.shardIds().forEach(shard -> assertThat(entry.keyOf(shard)).contains(key.key()));
      keyed.addAll(key.shards());
    }
    assertThat(keyed).isEqualTo(entry.isKeyed() ? entry.shards().keySet() : Set.of());
    var resharding = entry.resharding();
    if (resharding == null || resharding.stage() != ReshardingStage.MIGRATING_POINTS) {
      assertThat(peers(entry, state -> state.isActive() && state != ReplicaState.ACTIVE)).isEmpty();
    }
  }

  private static Set<Long> peers(CollectionEntry entry, Predicate<ReplicaState> inState) {
    return entry.shards().values().stream()
        .flatMap(replicas -> replicas.entrySet().stream())
        .filter(replica -> inState.test(replica.getValue()))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  private static List<ShardKey> keysInCreationOrder(List<CatalogEvent> events, String collection) {
    var keys = new ArrayList<ShardKey>();
    for (var event : events) {
      if (event instanceof CatalogEvent.ShardKeyCreated created
          && created.collection().equals(collection)) {
        keys.add(created.key());
      } else if (event instanceof CatalogEvent.ShardKeyDropped dropped
          && dropped.collection().equals(collection)) {
        keys.remove(dropped.key());
      } else if (event instanceof CatalogEvent.CollectionDeleted deleted
          && deleted.collection().equals(collection)) {
        keys.clear();
      }
    }
    return keys;
  }

  /** What a listener can know about one shard. */
  private record Shard(
      Map<Long, ReplicaState> replicas, ShardEpochs epochs, List<TransferEntry> transfers) {
    static Shard of(CollectionEntry entry, ShardId shard) {
      return new Shard(
          entry.shards().getOrDefault(shard.value(), Map.of()),
          entry.epochsOf(shard),
          entry.transfers().stream()
              .filter(transfer -> transfer.shard() == shard.value())
              .toList());
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {5, 6, 7, 8})
  void changesNameExactlyTheShardsThatDiffer(long seed) {
    var history = new RandomHistory(seed);
    var before = CatalogState.EMPTY;
    for (int step = 0; step < STEPS; step++) {
      var after = history.next();
      var old = shards(before);
      var now = shards(after);
      var differing =
          Stream.concat(old.keySet().stream(), now.keySet().stream())
              .filter(id -> !Objects.equals(old.get(id), now.get(id)))
              .collect(Collectors.toSet());

      assertThat(
              after.changesSince(before).stream()
                  .flatMap(change -> change.shards().stream().map(change.entry()::replica))
                  .collect(Collectors.toSet()))
          .isEqualTo(differing);
      before = after;
    }
  }

  private static Map<ReplicaId, Shard> shards(CatalogState state) {
    var shards = new HashMap<ReplicaId, Shard>();
    for (var entry : state.collections().values()) {
      entry.shardIds().forEach(shard -> shards.put(entry.replica(shard), Shard.of(entry, shard)));
    }
    return shards;
  }

  @Test
  void aReusedNameIsADeletionAndACreation() {
    var before = CatalogFixtures.withShards(1);
    var after =
        CatalogFixtures.after(
            CatalogFixtures.after(before, new CatalogCommand.DeleteCollection("c")),
            MetadataFixtures.collection("c", null));

    assertThat(after.changesSince(before))
        .containsExactly(
            new CollectionChange(CatalogFixtures.entry(before), null),
            new CollectionChange(null, CatalogFixtures.entry(after)));
    assertThat(after.collection(CatalogFixtures.COLLECTION_ID)).isEmpty();
  }

  @Test
  void indexesAreNotSerialized() throws IOException {
    var json =
        CatalogCodec.newMapper()
            .readTree(CatalogCodec.write(ShardKeyFixtures.withTenants(1), CatalogState.class));

    assertThat(json.fieldNames())
        .toIterable()
        .containsExactly("index", "collections", "aliases", "keys", "outcomes");
    assertThat(json.at("/collections/c").fieldNames())
        .toIterable()
        .containsExactly(
            "name",
            "uuid",
            "config",
            "indexes",
            "shards",
            "transfers",
            "keys",
            "lastKeyed",
            "keyed");
  }

  @Test
  void creatingAShardKeyCostsAboutTheSameAmongAHundredTimesAsMany() {
    assertThat(bytesToCreateKey(20_000)).isLessThan(2 * bytesToCreateKey(200));
  }

  private static long bytesToCreateKey(int tenants) {
    var state = ShardKeyFixtures.withTenants(tenants);
    var id = CatalogFixtures.entry(state).replica(new ShardId(tenants + 1));
    return Allocations.of(() -> {
      var created = commit(state, ShardKeyFixtures.tenant(0, ReplicaState.INITIALIZING));
      var active =
          commit(
              created,
              new CatalogCommand.SetReplicaStates(
                  id.collection(),
                  List.of(id.shard()),
                  new PeerId(1),
                  ReplicaState.INITIALIZING,
                  ReplicaState.ACTIVE));
      var view = new CatalogReplicaMetadataView(new Catalog(active, SystemScheduler.INSTANCE));
      assertThat(new ReplicaSetTracker(view, new PeerId(1), true).of(id).isInSync(new PeerId(1)))
          .isTrue();
      commit(active, new CatalogCommand.DropShardKey("c", new ShardKey.Num(0)));
    });
  }

  @Test
  void creatingACollectionCostsAboutTheSameAmongAHundredTimesAsMany() {
    assertThat(bytesToCreateCollection(20_000)).isLessThan(2 * bytesToCreateCollection(200));
  }

  private static long bytesToCreateCollection(int collections) {
    var all = CatalogState.EMPTY;
    for (int number = 0; number < collections; number++) {
      all =
          CatalogFixtures.after(all, MetadataFixtures.collection("c" + number, null))
              .withAlias("a" + number, "c" + number);
    }
    var state = all;
    var alias = new CatalogCommand.ChangeAliases(List.of(new AliasAction.Create("new", "a")));
    return Allocations.of(() ->
        commit(
            commit(commit(state, MetadataFixtures.collection("new", null)), alias),
            new CatalogCommand.DeleteCollection("new")));
  }

  /** Decides, applies and publishes a command, and finds its changes as a listener does. */
  private static CatalogState commit(CatalogState state, CatalogCommand command) {
    var decision = CatalogStateMachine.decide(state, command, Long.MAX_VALUE);
    assertThat(decision.events()).isNotEmpty();
    var change = ReshardingReplicaStateRules.align(state, decision).change(new UUID(0, 0));
    var catalog = new Catalog(state, SystemScheduler.INSTANCE);
    catalog.listenToCollections(next -> next.changesSince(state).forEach(CollectionChange::shards));
    catalog.publish(CatalogStateMachine.evolve(state, change));
    return catalog.state();
  }

  @Test
  void replicaSetsOfManyShardsAreNotScannedAtEachChange() {
    var catalog = new Catalog(ShardKeyFixtures.withTenants(11_000), SystemScheduler.INSTANCE);
    var sets = new ReplicaSetTracker(new CatalogReplicaMetadataView(catalog), new PeerId(1), true);
    var entry = CatalogFixtures.entry(catalog.state());
    entry.shardIds().forEach(shard -> sets.of(entry.replica(shard)));

    long bytes = Allocations.of(() -> catalog.publish(catalog.state().withKey("k", "1")));

    assertThat(bytes).isLessThan(11_000);
  }
}
