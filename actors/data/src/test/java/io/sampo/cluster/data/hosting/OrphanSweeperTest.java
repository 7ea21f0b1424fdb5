package io.sampo.cluster.data.hosting;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static io.sampo.cluster.control.catalog.CatalogFixtures.committed;
import static io.sampo.cluster.control.catalog.CatalogFixtures.resharded;
import static io.sampo.cluster.control.catalog.CatalogFixtures.withShards;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.monitoring.UnusedData;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.ShardKeyFixtures;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sweeps a storage folder whose catalog starts with only shard 0 of collection {@code c}. */
class OrphanSweeperTest {
  private static final CatalogState CATALOG = CatalogFixtures.withShards(1);
  private static final UUID UNKNOWN = new UUID(7, 7);

  @TempDir Path storage = Path.of(".");
  private final List<String> truncated = new ArrayList<>();
  private final List<ReplicaId> logged = new ArrayList<>();
  private final DeletionTracker deletions = new DeletionTracker();
  private CatalogState catalog = CATALOG;
  private HeirProbe.Verdict heirs = HeirProbe.Verdict.UNKNOWN;

  @Test
  void shardsOfAnUnknownCollectionAreListedAndReturnWithIt() throws IOException {
    var known = shard("c/0", COLLECTION_ID);
    var unknown = shard("d/0", UNKNOWN);
    Files.writeString(storage.resolve("collections/d/config.json"), "{}");

    sweep();

    var orphans = storage.resolve("orphans/collection-" + UNKNOWN);
    assertThat(known).exists();
    assertThat(storage.resolve("collections/d")).doesNotExist();
    assertThat(orphans.resolve("config.json")).hasContent("{}");
    assertThat(truncated).isEmpty();
    assertThat(unused()).containsExactly(new UnusedData("orphan", orphans.toString(), "d", null));

    copies().claim(unknown.resolveSibling(""), UNKNOWN);

    assertThat(unknown).exists();
    assertThat(unused()).isEmpty();
  }

  @Test
  void aNewShardInheritsNothingFromAnUnknownOneWithItsId() throws IOException {
    for (int round = 1; round <= 2; round++) {
      var unknown = shard("c/1", COLLECTION_ID);

      sweep();
      copies().claim(unknown.resolveSibling(""), COLLECTION_ID);

      assertThat(unknown).doesNotExist();
      assertThat(unused()).hasSize(round);
    }
    assertThat(truncated)
        .containsOnly(new ReplicaId(COLLECTION_ID, new ShardId(1)).persistenceId());
  }

  @Test
  void foldersWithoutAnOwnerStayAndFormerStorageIsListed() throws IOException {
    var foreign = Files.createDirectories(storage.resolve("collections/e/0/collection-notes"));
    var former = Files.createDirectories(storage.resolve("former/1"));

    sweep();

    assertThat(foreign).exists();
    assertThat(unused()).containsExactly(new UnusedData("former", former.toString(), null, null));
  }

  @Test
  void aRecordedDeletionRemovesEveryCopyAndTheWal() throws IOException {
    shard("c/0", COLLECTION_ID);
    shard("c/1", COLLECTION_ID);
    shard("c/1", UNKNOWN);
    var former = shard("../former/1/collections/c/0", COLLECTION_ID);
    var salvaged = Files.createDirectories(storage.resolve("salvaged/" + COLLECTION_ID + "-0-1"));
    logged.add(new ReplicaId(COLLECTION_ID, new ShardId(2)));
    logged.add(new ReplicaId(UNKNOWN, new ShardId(1)));
    catalog = committed(CATALOG, new CatalogCommand.DeleteCollection("c"));

    sweep();

    assertThat(
            List.of(
                former, storage.resolve("former/1"), salvaged, storage.resolve("collections/c")))
        .noneMatch(Files::exists);
    assertThat(LocalDisk.INSTANCE.list(storage.resolve("orphans")))
        .containsExactly("collection-" + UNKNOWN);
    assertThat(truncated)
        .contains(logged.getFirst().persistenceId())
        .doesNotContain(logged.getLast().persistenceId());
  }

  @Test
  void anUnrecordedDeletionCountsOnlyInTheSameHistory() throws IOException {
    var own = committed(CATALOG, new CatalogCommand.SetKey("own", "1"));
    var other = committed(CATALOG, new CatalogCommand.SetKey("other", "1"));
    shard("c/0", COLLECTION_ID);

    catalog = CatalogFixtures.after(other, new CatalogCommand.DeleteCollection("c"));
    deletions.follow(own, catalog, true);
    assertThat(deletions.deferred()).hasSize(1);
    sweep();
    assertThat(unused()).hasSize(1);

    deletions.follow(other, catalog, true);
    sweep();
    assertThat(unused()).isEmpty();
  }

  @Test
  void aDeletedKeyTakesItsShardButNotAnotherKeysShardWithThatId() throws IOException {
    var own =
        ShardKeyFixtures.evolve(
            ShardKeyFixtures.withTenants(0), ShardKeyFixtures.tenant(9, ACTIVE));
    var entry = CatalogFixtures.entry(own);
    catalog =
        committed(
            ShardKeyFixtures.withTenants(1),
            new CatalogCommand.DropShardKey("c", new ShardKey.Num(1)));

    var deleted = shard("c/" + entry.shardIds().getFirst(), entry.uuid());
    sweep();
    assertThat(deleted).doesNotExist();
    assertThat(unused()).isEmpty();

    shard("c/" + entry.shardIds().getFirst(), entry.uuid());
    deletions.follow(own, catalog, true);
    sweep();
    assertThat(unused()).hasSize(1);
  }

  @Test
  void aDeletedKeyLeavesKeptFoldersThatNameIt() throws IOException {
    var before = ShardKeyFixtures.withTenants(1);
    var entry = CatalogFixtures.entry(before);
    var id = entry.shardIds().getFirst();
    var rows = new ArrayList<Path>();
    for (var key : List.of("1", "9", "\"1\"", "damaged")) {
      var collection = "../former/" + rows.size() + "/collections/c/";
      rows.add(shard(collection + id, entry.uuid()));
      Files.writeString(
          storage.resolve("collections/" + collection + "shard_key_mapping.json").normalize(),
          "[{\"key\": %s, \"shard_ids\": [%s]}]".formatted(key, id));
    }
    catalog = committed(before, new CatalogCommand.DropShardKey("c", new ShardKey.Num(1)));

    sweep();

    assertThat(rows).map(Files::exists).containsExactly(false, true, true, true);
  }

  @Test
  void aReshardedShardGoesOnlyIfItsHeirsHaveItsPoints() throws IOException {
    catalog = resharded(withShards(2), 1);
    var ended = shard("c/1", COLLECTION_ID);

    assertThat(sweep()).isFalse();
    assertThat(ended).exists();

    heirs = HeirProbe.Verdict.HELD;
    assertThat(sweep()).isTrue();
    assertThat(ended).doesNotExist();
    assertThat(unused()).isEmpty();

    shard("c/1", COLLECTION_ID);
    heirs = HeirProbe.Verdict.LOST;
    sweep();
    sweep();
    assertThat(unused()).hasSize(1);
  }

  /** Creates a shard's folder, and returns a file in it. */
  private Path shard(String path, UUID owner) throws IOException {
    var folder = storage.resolve("collections").resolve(path).normalize();
    copies().claim(folder, owner);
    return Files.writeString(folder.resolve("rows"), "points");
  }

  private CollectionInfoFileWriter copies() {
    return new CollectionInfoFileWriter(
        LocalDisk.INSTANCE,
        new ShardFolders(storage),
        new PeerId(1),
        _ -> new byte[0],
        () -> CATALOG,
        _ -> {},
        SystemScheduler.INSTANCE);
  }

  private boolean sweep() {
    return new OrphanSweeper(
            new OrphanSweeper.Dependencies(
                LocalDisk.INSTANCE,
                new ShardFolders(storage),
                copies(),
                (id, _) -> truncated.add(id),
                () -> logged,
                () -> catalog,
                deletions,
                _ -> CompletableFuture.completedFuture(heirs),
                _ -> false,
                _ -> {}))
        .sweep();
  }

  private List<UnusedData> unused() {
    return UnusedDataFinder.find(new ShardFolders(storage), CATALOG, List.of());
  }
}
