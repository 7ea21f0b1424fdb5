package io.sampo.cluster.backup.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.storage.io.PortableFileNames;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotFoldersTest {
  @TempDir Path root = Path.of(".");

  private List<String> listed(String collection) {
    return FolderSnapshotStore.open(root).list(collection).stream()
        .map(SnapshotStore.StoredFile::name)
        .toList();
  }

  @Test
  void snapshotsOfEarlierBuildsStayListedBesideNewOnes() throws IOException {
    var earlier = PortableFileNames.resolve(root, "B\u00fc/B\u00fc-1.snapshot");
    Files.createDirectories(earlier.resolveSibling(""));
    Files.writeString(earlier, "old");
    var store = FolderSnapshotStore.open(root);

    store.write("B\u00fc/B\u00fc-2.snapshot", new byte[1]);

    assertThat(listed("B\u00fc"))
        .containsExactly("B\u00fc/B\u00fc-1.snapshot", "B\u00fc/B\u00fc-2.snapshot");
    assertThat(root.resolve(PortableFileNames.portable("B\u00fc"))).isNotEmptyDirectory();
    store.remove("B\u00fc/B\u00fc-1.snapshot");
    assertThat(earlier).doesNotExist();
  }

  @Test
  void aFileLocationMayNameTheCollectionInPlaceOfItsFolder() {
    FolderSnapshotStore.open(root).write("B\u00fc/one.snapshot", new byte[1]);

    var location = URI.create(root.toUri() + "B%C3%BC/one.snapshot");

    assertThat(SnapshotRecoveryUrlResolver.file(location, root)).hasSize(1);
  }

  @Test
  void dotsDoNotReachTheSnapshotsOfTheNode() {
    FolderSnapshotStore.open(root).write("full.snapshot", new byte[1]);

    assertThat(listed(".")).isEmpty();
  }

  @Test
  void everyCollectionNameGivesFileNamesThatFit() {
    var store = FolderSnapshotStore.open(root);
    var names = new SnapshotNames(new PeerId((1L << 53) - 1), true);
    for (int length : new int[] {170, 180, 190, 196, 197, 200, 201, 255}) {
      var collection = "x".repeat(length);
      for (var scope :
          List.<SnapshotScope>of(
              new SnapshotScope.OfCollection(collection),
              new SnapshotScope.OfShard(collection, new ShardId(1000)))) {
        var name = names.name(scope, LocalDateTime.of(2026, 1, 1, 0, 0));
        var checksum = SnapshotNames.folder(scope) + "/" + name + ".checksum";

        store.write(checksum, new byte[1]);

        assertThat(store.find(checksum)).isPresent();
      }
    }
  }
}
