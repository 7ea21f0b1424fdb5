package io.sampo.cluster.data.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.upkeep.Issue;
import io.sampo.cluster.control.catalog.CatalogEvent;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CatalogStateMachine;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.handle.ReplicaStats;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.schema.WalConfig;
import io.sampo.storage.shard.ShardStatusAndSize;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IssueRegistryTest {
  private static final CollectionConfig CONFIG =
      new CollectionConfig(
          new CollectionParams(
              VectorsConfig.NONE,
              Map.of(),
              1,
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

  private long pointsPerReplica;
  private Optional<String> damage = Optional.empty();
  private CatalogState state = CatalogState.EMPTY;
  private Instant now = Instant.EPOCH;
  private Map<String, String> keptFolders = Map.of();
  private final DamagedFiles damagedFiles = new DamagedFiles(() -> now);
  private final IssueRegistry issues =
      new IssueRegistry(
          () -> state,
          _ -> Optional.of(replica()),
          List::of,
          List::of,
          new RepairedVectors(() -> Instant.EPOCH),
          damagedFiles,
          new KeptFiles(() -> keptFolders),
          () -> Instant.EPOCH,
          Duration.ofMillis(100));

  @Test
  void aKeptFolderIsListedUntilItIsAcknowledged() {
    keptFolders = Map.of("orphans/a", "why");
    assertThat(issues.list())
        .containsExactly(new Issue.KeptFiles("orphans/a", "why", Instant.EPOCH));

    issues.clear();
    keptFolders = Map.of("orphans/a", "why", "orphans/b", "why");

    assertThat(issues.list())
        .containsExactly(new Issue.KeptFiles("orphans/b", "why", Instant.EPOCH));
  }

  @Test
  void theLatestDamagedFilesAreListedForAnHour() {
    for (int i = 0; i <= DamagedFiles.MAX_FILES; i++) {
      damagedFiles.add(new StorageFailure.Corrupt(Path.of("file-" + i), 0, "a bit"));
    }
    now = now.plus(DamagedFiles.RETENTION);
    assertThat(issues.list())
        .hasSize(DamagedFiles.MAX_FILES)
        .first()
        .asString()
        .contains("file-1 is damaged");

    now = now.plusSeconds(1);
    assertThat(issues.list()).isEmpty();
  }

  private ReplicaHandle replica() {
    return (ReplicaHandle)
        Proxy.newProxyInstance(
            ReplicaHandle.class.getClassLoader(),
            new Class<?>[] {ReplicaHandle.class, ReplicaStats.class},
            (self, method, _) ->
                switch (method.getName()) {
                  case "stats" -> self;
                  case "damage" -> damage;
                  case "isBlocked" -> false;
                  case "failedIndexes" -> Map.of();
                  case "summary" -> {
                    assertThat(damage)
                        .as("a replica that is set aside has no statistics")
                        .isEmpty();
                    yield new ShardStatusAndSize(CollectionInfo.Status.GREEN, pointsPerReplica, 0);
                  }
                  default -> throw new UnsupportedOperationException(method.getName());
                });
  }

  private void sharded(UUID uuid, int count) {
    var vectors = VectorsConfig.unnamed(VectorParams.of(2, Distance.DOT));
    var params =
        new CollectionParams(
            vectors, Map.of(), count, null, 1, 1, null, null, true, null, null, null, null);
    var config =
        new CollectionConfig(
            params, CONFIG.hnsw(), CONFIG.optimizers(), CONFIG.wal(), null, null, null, null);
    var shards = new TreeMap<Integer, Map<Long, ReplicaState>>();
    IntStream.range(0, count).forEach(shard -> shards.put(shard, Map.of(1L, ReplicaState.ACTIVE)));
    var entry = new CollectionEntry("c", uuid, config, Map.of(), shards, List.of(), List.of(), 0);
    state =
        CatalogStateMachine.evolve(
            CatalogState.EMPTY, new CatalogEvent.CollectionCreated(1, entry));
  }

  @ParameterizedTest
  @CsvSource({"12,10000,1", "24,90000,3", "12,100000,0", "12,1000,0", "1,60000,0"})
  void fewerShardsAreAdvisedIfTheyAreSmall(int shards, long points, int advised) {
    pointsPerReplica = points;
    sharded(new UUID(0, 1), shards);

    var issue = new Issue.SmallShards("c", shards, shards * points, advised, Instant.EPOCH);
    assertThat(issues.list()).isEqualTo(advised == 0 ? List.of() : List.of(issue));
  }

  @Test
  void theSetAsideShardsOfAShardedCollectionAreListed() {
    damage = Optional.of("a bit");
    sharded(new UUID(0, 1), 2);

    assertThat(issues.list()).hasSize(2).allMatch(issue -> issue.toString().contains("a bit"));
  }

  @Test
  void aListenerIsAnIssueUntilItHasEveryShard() {
    sharded(new UUID(0, 1), 1);
    state =
        CatalogStateMachine.evolve(
            state, new CatalogEvent.KeySet(2, "sampo/peer/8", "{\"listener\":true}"));
    assertThat(issues.list())
        .containsExactly(
            new Issue.IncompleteListener(
                "c", new PeerId(8), List.of(new ShardId(0)), Instant.EPOCH));

    state =
        CatalogStateMachine.evolve(
            state, new CatalogEvent.ReplicaStateSet(3, "c", 0, 8, ReplicaState.LISTENER));
    assertThat(issues.list()).isEmpty();
  }

  @Test
  void clearingAcceptsTheShardsOfThatCollectionOnly() {
    pointsPerReplica = 10_000;
    sharded(new UUID(0, 1), 12);

    issues.clear();
    assertThat(issues.list()).isEmpty();

    sharded(new UUID(0, 2), 12);
    assertThat(issues.list()).hasSize(1);
  }

  private void collection(String name, Map<String, FieldSchema> indexes) {
    collection(name, new UUID(0, 1), indexes);
  }

  private void collection(String name, UUID uuid, Map<String, FieldSchema> indexes) {
    state =
        CatalogStateMachine.evolve(
            state,
            new CatalogEvent.CollectionCreated(
                state.index() + 1,
                new CollectionEntry(
                    name, uuid, CONFIG, indexes, new TreeMap<>(), List.of(), List.of(), 0)));
  }

  @Test
  void anIndexSolvesTheIssueOfItsField() {
    collection("c", Map.of());
    issues.add("c", Map.of(JsonPath.of("city"), FieldType.KEYWORD));
    assertThat(issues.list())
        .containsExactly(
            new Issue.UnindexedField("c", JsonPath.of("city"), FieldType.KEYWORD, Instant.EPOCH));
    collection("c", Map.of("city", FieldSchema.of(FieldType.KEYWORD)));
    assertThat(issues.list()).isEmpty();
  }

  @Test
  void manyCollectionsAreAnIssueUntilItIsClearedAndThereAreMore() {
    for (int i = 0; i <= IssueRegistry.MANY_COLLECTIONS; i++) {
      assertThat(issues.list()).isEmpty();
      collection("c" + i, Map.of());
    }
    assertThat(issues.list()).hasSize(1);
    issues.clear();
    assertThat(issues.list()).isEmpty();
    collection("more", Map.of());
    assertThat(issues.list()).hasSize(1);
  }

  @Test
  void aCollectionThatIsCreatedAgainInheritsNoIssue() {
    collection("c", Map.of());
    issues.add("c", Map.of(JsonPath.of("city"), FieldType.KEYWORD));

    state = CatalogState.EMPTY;
    collection("c", new UUID(0, 2), Map.of());

    assertThat(issues.list()).isEmpty();
  }
}
