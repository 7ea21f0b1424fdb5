package io.sampo.cluster.data.hosting;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.monitoring.UnusedData;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sweeps a storage folder whose catalog has only shard 0 of collection {@code c}. */
class OrphanSweeperTest {
  private static final CatalogState CATALOG = CatalogFixtures.withShards(1);
  private static final UUID UNKNOWN = new UUID(7, 7);

  @TempDir Path storage = Path.of(".");
  private final List<String> truncated = new ArrayList<>();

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

  /** Creates a shard's folder, and returns a file in it. */
  private Path shard(String path, UUID owner) throws IOException {
    var folder = storage.resolve("collections").resolve(path);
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

  private void sweep() {
    new OrphanSweeper(
            LocalDisk.INSTANCE,
            new ShardFolders(storage),
            copies(),
            (id, _) -> truncated.add(id),
            () -> CATALOG,
            () -> true,
            _ -> false)
        .sweep();
  }

  private List<UnusedData> unused() {
    return UnusedDataFinder.find(new ShardFolders(storage), CATALOG, List.of());
  }
}
