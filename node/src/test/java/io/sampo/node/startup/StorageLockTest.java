package io.sampo.node.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StorageLockTest {
  @TempDir Path storage = Path.of(".");

  private void write(String name, String content) throws IOException {
    var file = storage.resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, content);
  }

  private List<Path> files() throws IOException {
    try (var all = Files.walk(storage)) {
      return all.sorted().toList();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "raft_state.json",
        "collections_meta_wal/open-1",
        "aliases/data.json",
        "collections/c/version.info",
        "collections/c/0/wal/open-1"
      })
  void aFolderOfQdrantIsRejectedBeforeAnyWrite(String file) throws IOException {
    write(file, "{\"apply_progress_queue\":[24,23]}");
    write("peer_id", "7"); // left by an earlier build that failed to start here
    var before = files();

    assertThatThrownBy(() -> StorageLock.take(storage))
        .isInstanceOfSatisfying(
            StartFailure.class,
            failure -> assertThat(failure.reason()).contains("written by Qdrant", "sampo import "));
    assertThat(files()).isEqualTo(before);
  }

  @Test
  void aFolderInWhichSampoAlreadyRunsOpensDespiteFilesOfQdrant() throws Exception {
    write("collections_meta_wal/open-1", "");
    write("raft_state.json", "{\"state\":{},\"applied\":3}");

    StorageLock.take(storage).close();

    assertThat(storage.resolve(".lock")).exists();
  }

  @Test
  void aFolderInWhichSampoAlreadyRunsOpensDespiteAShardThatCannotBeRead() throws Exception {
    write("raft_state.json", "{\"state\":{},\"applied\":3}");
    var collection = Files.createDirectories(storage.resolve("collections/c"));
    Files.createSymbolicLink(collection.resolve("0"), Path.of("0")); // a loop, even for root

    StorageLock.take(storage).close();

    assertThat(storage.resolve(".lock")).exists();
  }

  @Test
  void aFolderThatMayBeQdrantsIsRejected() throws IOException {
    Files.createSymbolicLink(storage.resolve("raft_state.json"), Path.of("raft_state.json"));
    var before = files();

    assertThatThrownBy(() -> StorageLock.take(storage)).isInstanceOf(StartFailure.class);

    assertThat(files()).isEqualTo(before);
  }

  @Test
  void networkAndUserSpaceFileSystemsAreUnfit() {
    assertThat(List.of("nfs4", "cifs", "fuse.s3fs", "fuseblk", "9p", "exfat", "tmpfs"))
        .allMatch(type -> FileSystemCheck.risk(type).isPresent());
    assertThat(List.of("ext4", "xfs", "btrfs", "zfs", "apfs", "overlay"))
        .allMatch(type -> FileSystemCheck.risk(type).isEmpty());
  }
}
