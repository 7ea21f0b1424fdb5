package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.backup.RestoreOptions;
import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.cluster.api.backup.SnapshotSource;
import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.cluster.control.catalog.ShardKeyFixtures;
import io.sampo.cluster.control.catalog.ShardKeyPlacement;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.ShardingMethod;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests what snapshots, backups and archives make of the placement of a shard key. */
class RestoredPlacementTest extends ArchiveFixture {
  private static final SnapshotScope C = new SnapshotScope.OfCollection("c");

  private final List<String> warnings = new CopyOnWriteArrayList<>();

  @Test
  void aKeyStaysOnItsPeersAndAnotherClusterWarns() {
    var first = start(1, 2);
    var second = peers.getLast();
    first.create(1, 1, ShardingMethod.CUSTOM);
    createKey(ShardKeyFixtures.A, List.of(second.id()));
    var snapshot =
        folder.resolve("peer-2/snapshots/c/" + get(second.node().snapshots().create(C)).name());
    var backup = BackupsTest.backup(first).name();
    archive(first, 3600);
    get(first.node().collections().delete("c", null));

    recover(first, snapshot);
    get(archives(first).restore("c", "latest", "moment", warnings::add));
    get(second.node().snapshots().backups().restore(backup, List.of(), null, warnings::add));

    var state = second.node().catalog();
    assertThat(state.collections().values())
        .hasSize(3)
        .allSatisfy(entry -> {
          assertThat(ShardKeyPlacement.of(state, entry.uuid(), ShardKeyFixtures.A).peers())
              .containsExactly(2L);
          assertThat(entry.isOn(1)).isFalse();
        });
    assertThat(warnings).isEmpty();

    stopPeers();
    var other = start(3);
    LocalDisk.INSTANCE.createFolder(folder.resolve("peer-3/snapshots"));
    ImmutableFileOperations.rename(
        folder.resolve("peer-1/snapshots/backups"), folder.resolve("peer-3/snapshots/backups"));
    recover(other, snapshot);
    get(other.node().snapshots().backups().restore(backup, List.of(), null, warnings::add));
    assertThat(warnings)
        .hasSize(2)
        .allMatch(text -> text.contains("cannot keep its placement [2]"));
  }

  @Test
  void aKeyThatKeepsTooFewPeersWarnsOfItsMissingReplicas() {
    var first = start(1, 2);
    first.create(1, 2, ShardingMethod.CUSTOM);
    var both = List.of(first.id(), peers.getLast().id());
    var key = new NewShardKey(ShardKeyFixtures.A, 1, 2, both, null);
    get(first.node().collections().createShardKey("c", key, TestNode.PATIENCE));
    var snapshot =
        folder.resolve("peer-1/snapshots/c/" + get(first.node().snapshots().create(C)).name());
    stopPeers();
    var kept = folder.resolve("kept.snapshot");
    ImmutableFileOperations.rename(snapshot, kept);
    LocalDisk.INSTANCE.delete(folder.resolve("peer-1"));

    recover(start(1), kept);

    assertThat(warnings).singleElement().asString().contains("on [1], with 1 of its 2 replicas");
  }

  @Test
  void aListenersSnapshotLacksOnlyWhatAPlacementKeepsFromIt() {
    var first = start(1);
    first.create(1, 1, ShardingMethod.CUSTOM);
    createKey(ShardKeyFixtures.A, null);
    peers.add(TestNode.startListener(folder, 2, FreePortAllocator.next(), first.uri()));
    Polling.await(() -> !first.node().catalog().listeners().isEmpty());
    var snapshots = peers.getLast().node().snapshots();
    assertThatThrownBy(() -> get(snapshots.create(C))).hasMessageContaining("has no replica");

    createKey(ShardKeyFixtures.SEVEN, List.of(first.id(), new PeerId(2)));
    assertThatThrownBy(() -> get(snapshots.create(C))).hasMessageContaining("would lack shard");

    get(first.node().collections().deleteShardKey("c", ShardKeyFixtures.A, null));
    createKey(ShardKeyFixtures.A, List.of(first.id()));
    assertThat(get(snapshots.create(C)).omitted()).hasSize(2);
  }

  private void createKey(ShardKey key, @Nullable List<PeerId> placement) {
    get(
        peers
            .getFirst()
            .node()
            .collections()
            .createShardKey("c", new NewShardKey(key, 2, 1, placement, null), TestNode.PATIENCE));
  }

  private void recover(TestNode peer, Path file) {
    var options =
        new RestoreOptions(RestoreOptions.Priority.SNAPSHOT, null, null)
            .reportingTo(warnings::add, _ -> {});
    get(
        peer.node()
            .snapshots()
            .recover(
                new SnapshotScope.OfCollection("copy"),
                new SnapshotSource.StartupFile(file),
                options));
  }
}
