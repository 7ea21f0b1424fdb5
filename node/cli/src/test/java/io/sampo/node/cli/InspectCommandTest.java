package io.sampo.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.metadata.ClusterState;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.MembershipStore;
import io.sampo.cluster.raft.MemberId;
import io.sampo.runtime.SystemScheduler;
import io.sampo.storage.keyvalue.LevelDbStore;
import io.sampo.storage.model.PeerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InspectCommandTest {
  private static final UUID FIRST = new UUID(1, 1);
  private static final UUID SUCCESSOR = new UUID(2, 2);

  @TempDir Path storage = Path.of(".");

  private CommandRun inspect(String... arguments) throws InterruptedException {
    return CommandRun.of(
        Map.of("SAMPO_URL", "unused", "QDRANT__STORAGE__STORAGE_PATH", storage.toString()),
        arguments);
  }

  private List<Path> files() throws IOException {
    try (var files = Files.walk(storage)) {
      return files.sorted().toList();
    }
  }

  @Test
  void showsThePositionOfARunningOrStoppedPeerAndChangesNothing() throws Exception {
    try (var store = LevelDbStore.open(MembershipStore.folder(storage))) {
      var memberships = new MembershipStore(store);
      memberships.found(MemberId.of(new PeerId(7), 0), FIRST);
      memberships.reinit(
          SUCCESSOR, new ClusterStateHolder(ClusterState.EMPTY, SystemScheduler.INSTANCE));

      assertThat(inspect("inspect").assertExit(0).out().lines())
          .contains(
              "Peer         7", "Position     0", "Continues    " + FIRST + " from position 0");
    }
    var before = files();

    var json = inspect("inspect", storage.toString(), "--json").assertExit(0).json();

    assertThat(json.path("cluster_id").asText()).isEqualTo(SUCCESSOR.toString());
    assertThat(json.path("position").isNumber()).isTrue();
    assertThat(files()).isEqualTo(before);
  }

  @Test
  void aFolderWithoutMetadataIsAUsageError() throws Exception {
    inspect("inspect").assertExit(2, "holds no metadata", "storage.storage_path");

    assertThat(storage).isEmptyDirectory();
  }
}
