package io.sampo.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.io.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StaleShardArchiverTest {
  private static final String SHARD = "collections/c/0/manifest.json";

  @TempDir Path storage = Path.of(".");

  private void write(String... files) throws IOException {
    for (var name : files) {
      var file = storage.resolve(name);
      Files.createDirectories(file.resolveSibling(""));
      Files.writeString(file, name);
    }
  }

  private void setAside() {
    new StaleShardArchiver(LocalDisk.INSTANCE, storage).setAside();
  }

  @Test
  void shardsMoveWithTheirWalAndMetadataEachTimeToANewFolder() throws IOException {
    for (var folder : new String[] {"former/1", "former/2"}) {
      write("peer_id", SHARD, "journal/0", "raft/CURRENT");

      setAside();

      for (var name : new String[] {"peer_id", SHARD, "journal/0", "raft/CURRENT"}) {
        assertThat(storage.resolve(folder).resolve(name)).hasContent(name);
      }
      assertThat(LocalDisk.INSTANCE.list(storage)).containsExactly("former", "peer_id");
    }
  }

  @Test
  void aDrainedPeerDropsOnlyItsWal() throws IOException {
    write("peer_id", "journal/0", "raft/CURRENT");

    setAside();

    assertThat(LocalDisk.INSTANCE.list(storage)).containsExactly("peer_id", "raft");
  }

  @Test
  void aMoveThatACrashInterruptedIsFinished() throws IOException {
    write("peer_id", "former/unfinished/" + SHARD, "journal/0", "raft/CURRENT");

    setAside();

    assertThat(LocalDisk.INSTANCE.list(storage.resolve("former/1")))
        .containsExactly("collections", "journal", "peer_id", "raft");
  }
}
