package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.BackupsTest.backup;
import static io.sampo.cluster.peer.BackupsTest.backups;
import static io.sampo.cluster.peer.BackupsTest.points;
import static io.sampo.cluster.peer.BackupsTest.write;
import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.shard.residency.ResidencySettings;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.PeerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests that a drain leaves the peer's backups, archives and snapshots in the cluster. */
class StoreDrainTest extends ArchiveFixture {
  private static final SnapshotScope COLLECTION = new SnapshotScope.OfCollection("c");

  @Test
  void anotherPeerTakesTheStoreAndContinuesTheArchive() throws IOException {
    var first = start(1, 2);
    first.create(2, 2, null);
    write(first, "c", 0, 100, 1);
    archive(first, 3600);
    var leaves =
        peer(new PeerId(Objects.requireNonNull(get(archives(first).status()).getFirst().peerId())));
    var stays = peer(new PeerId(3 - leaves.id().value()));
    var backup = backup(leaves);
    var snapshot = get(leaves.node().snapshots().create(COLLECTION));
    var early = state(stays);
    write(stays, "c", 100, 200, 2);
    var large = new byte[1 << 20];
    new Random(1).nextBytes(large);
    var odd = "b_cher~" + "0".repeat(32) + "/shards/0/B-shard-0.snapshot";
    put(leaves, odd, large, 1);
    put(leaves, "full.snapshot", new byte[] {1}, 2);
    put(stays, "full.snapshot", new byte[] {2}, 3);

    assertThat(get(stays.node().cluster().drainPeer(leaves.id(), TestNode.PATIENCE))).isTrue();
    peers.remove(leaves);
    leaves.close();

    assertThat(backups(stays)).contains(backup);
    assertThat(get(stays.node().snapshots().list(COLLECTION))).containsExactly(snapshot);
    assertThat(store(stays).resolve(odd)).hasBinaryContent(large);
    assertThat(store(stays).resolve("full.snapshot")).hasBinaryContent(new byte[] {2});
    assertThat(store(stays).resolve("full-" + leaves.id() + ".snapshot"))
        .hasBinaryContent(new byte[] {1});
    get(stays.node().snapshots().backups().restore(backup.name(), List.of(), "copy", _ -> {}));
    assertThat(points(stays, "copy")).isEqualTo(early.points());
    write(stays, "c", 200, 300, 3);
    var late = state(stays);
    awaitArchived(stays);
    assertThat(ranges(stays)).hasSize(1);
    assertRestores(stays, early);
    assertRestores(stays, late);
    Polling.await(() ->
        stays.node().catalog().keys().keySet().stream()
            .noneMatch(key -> key.startsWith("sampo/drain")));
  }

  @Test
  void theDrainStopsAndSaysWhyUntilTheFilesCanBeCopied() throws IOException {
    var stays = start(1, 2, 3);
    var leaves = peers.getLast();
    stays.awaitVoters();
    stays.create(1, 2, null);
    put(leaves, "gone/one.snapshot", new byte[] {1}, 1);
    put(stays, "gone", new byte[0], 1); // a file where the folder belongs

    assertThat(get(stays.node().cluster().drainPeer(leaves.id(), Duration.ZERO))).isFalse();
    awaitError(stays, "Peer 3 cannot hand over its backups");
    peers.remove(leaves);
    get(leaves.node().handOver());
    leaves.close();
    awaitError(stays, "it is down");
    Files.delete(store(stays).resolve("gone"));
    start(3, leaves.port(), ResidencySettings.UNLIMITED);

    assertThat(get(stays.node().cluster().drainPeer(leaves.id(), TestNode.PATIENCE))).isTrue();
    assertThat(get(stays.node().snapshots().list(new SnapshotScope.OfCollection("gone"))))
        .hasSize(1);
  }

  @Test
  void theDrainSaysWhyItCannotListTheFiles() throws IOException {
    var stays = start(1, 2);
    var leaves = peers.getLast();
    var loop = Files.createDirectories(store(leaves)).resolve("loop");
    Files.createSymbolicLink(loop, loop);

    assertThat(get(stays.node().cluster().drainPeer(leaves.id(), Duration.ZERO))).isFalse();
    awaitError(stays, "loop");
    Files.delete(loop);

    assertThat(get(stays.node().cluster().drainPeer(leaves.id(), TestNode.PATIENCE))).isTrue();
  }

  @Test
  void aSharedFolderIsLeftAsItIs() throws IOException {
    var stays = start(1, 2);
    var leaves = peers.getLast();
    Files.createDirectories(store(stays));
    LocalDisk.INSTANCE.delete(store(leaves));
    Files.createSymbolicLink(store(leaves), store(stays));
    stays.create(1, 2, null);
    write(stays, "c", 0, 10, 1);
    archive(stays, 3600);
    var before = state(stays);
    var archiver =
        peer(new PeerId(Objects.requireNonNull(get(archives(stays).status()).getFirst().peerId())));
    var other = peer(new PeerId(3 - archiver.id().value()));

    assertThat(get(other.node().cluster().drainPeer(archiver.id(), TestNode.PATIENCE))).isTrue();
    awaitArchived(other);
    assertRestores(other, before);
  }

  private static void awaitError(TestNode peer, String text) {
    Polling.await(() ->
        get(peer.node().cluster().plan()).draining().stream()
            .anyMatch(drain -> String.valueOf(drain.error()).contains(text)));
  }

  private Path store(TestNode peer) {
    return folder.resolve("peer-" + peer.id()).resolve("snapshots");
  }

  private void put(TestNode peer, String name, byte[] content, long modifiedMillis)
      throws IOException {
    var file = store(peer).resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    Files.setLastModifiedTime(Files.write(file, content), FileTime.fromMillis(modifiedMillis));
  }
}
