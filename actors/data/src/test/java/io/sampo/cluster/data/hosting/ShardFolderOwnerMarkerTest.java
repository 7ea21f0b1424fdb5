package io.sampo.cluster.data.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.io.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShardFolderOwnerMarkerTest {
  @Test
  void aCollectionNeverGetsTheFilesOfItsNamesakeWhichGetsThemBack(@TempDir Path storage)
      throws IOException {
    var ownership = new ShardFolderOwnerMarker(LocalDisk.INSTANCE, new ShardFolders(storage));
    var folder = Files.createDirectories(storage.resolve("collections/c/0"));
    var data = Files.writeString(folder.resolve("manifest.json"), "of an earlier build");
    var first = new UUID(0, 1);
    ownership.claim(folder, first);
    ownership.claim(folder, first);
    assertThat(data).exists();

    ownership.claim(folder, new UUID(0, 2));
    assertThat(data).doesNotExist();

    ownership.claim(folder, first);
    assertThat(data).hasContent("of an earlier build");
  }

  @Test
  void onlyAShardThatCannotReturnCountsAsOrphaned(@TempDir Path storage) {
    var ownership = new ShardFolderOwnerMarker(LocalDisk.INSTANCE, new ShardFolders(storage));
    var folder = storage.resolve("collections/c/0");
    var owner = new UUID(0, 1);
    ownership.claim(folder, owner);
    ownership.moveAside(folder, owner, true);
    assertThat(ownership.isOrphaned(folder, owner)).isFalse();

    ownership.claim(folder, owner);
    ownership.moveAside(folder, owner, false);

    assertThat(ownership.isOrphaned(folder, owner)).isTrue();
    assertThat(ownership.isOrphaned(folder.resolveSibling("1"), owner)).isFalse();
  }
}
