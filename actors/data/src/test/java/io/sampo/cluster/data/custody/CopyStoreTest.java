package io.sampo.cluster.data.custody;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.data.hosting.ShardFolders;
import io.sampo.storage.io.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CopyStoreTest {
  private static final String SHARD = "collections/c/0/manifest.json";

  @TempDir Path storage = Path.of(".");

  private void write(String... files) throws IOException {
    for (var name : files) {
      var file = storage.resolve(name);
      Files.createDirectories(file.resolveSibling(""));
      Files.writeString(file, name);
    }
  }

  private CopyStore store() {
    var records =
        new CopyRecords(
            LocalDisk.INSTANCE, new ShardFolders(storage), () -> CatalogState.EMPTY, _ -> {});
    return new CopyStore(records, this);
  }

  private Copy copy(String folder) {
    return new Copy(storage.resolve(folder), Copy.Place.COLLECTIONS, null);
  }

  @Test
  void aCollectionsFolderGoesWithItsLastShardUnlessItHasOtherFiles() throws IOException {
    write(
        SHARD,
        "collections/c/1/copy",
        "collections/c/config.json",
        "collections/c/shard_key_mapping.json");
    write("collections/d/0/copy", "collections/d/notes.txt");

    store().delete(copy("collections/c/0"));
    assertThat(storage.resolve("collections/c/1")).exists();
    store().delete(copy("collections/c/1"));
    store().delete(copy("collections/d/0"));

    assertThat(LocalDisk.INSTANCE.list(storage.resolve("collections"))).containsExactly("d");
  }

  @Test
  void aDeletionThatACrashInterruptedIsFinished() throws IOException {
    write("collections/c/0.deleted/manifest.json", "collections/c/config.json");

    store().finishDeletions(storage.resolve("collections"));

    assertThat(storage.resolve("collections")).isEmptyDirectory();
  }

  @Test
  void anOrphanNeverTakesThePlaceOfAnother() throws IOException {
    for (int number = 1; number <= 2; number++) {
      write(SHARD, "collections/c/config.json");

      var orphan = store().setAside(copy("collections/c/0"), Copy.Place.ORPHANS, false);

      assertThat(orphan.parent())
          .isEqualTo(storage.resolve("orphans/collection-unknown-" + number));
      assertThat(LocalDisk.INSTANCE.list(orphan.parent()))
          .containsExactly("0", "config.json", "name.txt");
    }
  }

  @Test
  void shardsMoveWithTheirWalAndMetadataEachTimeToANewFolder() throws IOException {
    for (var folder : new String[] {"former/1", "former/2"}) {
      write("peer_id", SHARD, "journal/0", "raft/CURRENT");

      store().retire();

      for (var name : new String[] {"peer_id", SHARD, "journal/0", "raft/CURRENT"}) {
        assertThat(storage.resolve(folder).resolve(name)).hasContent(name);
      }
      assertThat(LocalDisk.INSTANCE.list(storage)).containsExactly("former", "peer_id");
    }
  }

  @Test
  void aDrainedPeerDropsOnlyItsWal() throws IOException {
    write("peer_id", "journal/0", "raft/CURRENT");

    store().retire();

    assertThat(LocalDisk.INSTANCE.list(storage)).containsExactly("peer_id", "raft");
  }

  @Test
  void aMoveThatACrashInterruptedIsFinished() throws IOException {
    write("peer_id", "former/unfinished/" + SHARD, "journal/0", "raft/CURRENT");

    store().retire();

    assertThat(LocalDisk.INSTANCE.list(storage.resolve("former/1")))
        .containsExactly("collections", "journal", "peer_id", "raft");
  }
}
