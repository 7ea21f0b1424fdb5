package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.BackupsTest.entry;
import static io.sampo.cluster.peer.BackupsTest.write;
import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.shard.residency.ResidencySettings;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests archiving while the store is full or fails, or the peer lacks a majority. */
class ArchiveOutageTest extends ArchiveFixture {
  @Test
  void aFullDiskStopsTheArchiveAndAnOverflowOfTheWalEndsItsRange() {
    var room = new AtomicLong(Long.MAX_VALUE);
    disk =
        new TestNode.DiskLimits(Map.of("history-bytes", 0L, "changes-bytes", 0L), _ -> room.get());
    var node = start(1, FreePortAllocator.next(), new ResidencySettings(Duration.ofSeconds(2), 10));
    node.create(1, 1, null);
    write(node, "c", 0, 10, 1);
    archive(node, 3600);
    var before = state(node);
    awaitArchived(node);

    room.set(0);
    write(node, "c", 5, 20, 2);
    var lost = state(node);
    Polling.await(() -> hasError(node, "nearly full"));
    // The idle replica flushes, and its WAL has no room for history.
    Polling.await(() -> ranges(node).getFirst().endReason() != null);
    write(node, "c", 15, 30, 3);
    room.set(Long.MAX_VALUE);
    Polling.await(() -> ranges(node).size() == 2);

    assertThat(ranges(node).getFirst().endReason()).contains("gap", "no longer retained");
    assertThatThrownBy(() -> assertRestores(node, lost)).hasMessageContaining("Restorable are: ");
    assertRestores(node, before);
    assertRestores(node, state(node));
  }

  @Test
  void aBaseWaitsForRoomForTheShardsOfOtherPeers() {
    var room = new AtomicLong(1);
    disk = new TestNode.DiskLimits(Map.of(), _ -> room.get());
    var first = start(1, 2);
    first.create(2, 1, null);
    write(first, "c", 0, 100, 1);

    configure(first, "sampo_changes", Map.of("retain_sec", 3600L));
    Polling.await(() -> hasError(first, "nearly full") || !ranges(first).isEmpty());
    assertThat(get(first.node().snapshots().backups().list(_ -> {}))).isEmpty();

    room.set(Long.MAX_VALUE);
    awaitArchived(first);
    assertRestores(first, state(first));
  }

  @Test
  void theRangeDoesNotGrowWhileTheArchivingPeerLacksAMajority() {
    var first = start(1, 2);
    first.awaitVoters();
    first.create(1, 1, null);
    archive(first, 3600);
    var archiving =
        peer(new PeerId(Objects.requireNonNull(get(archives(first).status()).getFirst().peerId())));
    var other = peers.stream().filter(peer -> !peer.equals(archiving)).findAny().orElseThrow();
    if (holder(first, new ShardId(0)).equals(other)) {
      moveAway(archiving, new ShardId(0), other);
    }
    peers.remove(other);
    other.close();
    write(archiving, "c", 0, 10, 1);
    var alone = state(archiving);

    flushArchive(archiving, entry(archiving).uuid(), 0);
    assertThat(ranges(archiving).getFirst().to().toEpochMilli())
        .isLessThanOrEqualTo(alone.millis());
    assertThat(hasError(archiving, "does not reach a majority")).isTrue();

    start(other.id().value(), other.port(), ResidencySettings.UNLIMITED);
    awaitArchived(archiving);
    assertRestores(archiving, alone);
  }

  @Test
  void writesGoOnWhileTheStoreFailsAndAreArchivedAfterwards() throws IOException {
    var node = start(1);
    node.create(1, 1, null);
    archive(node, 3600);
    var backups = folder.resolve("peer-1/snapshots/backups");
    var aside = Files.move(backups, folder.resolve("aside"));
    Files.createFile(backups);
    write(node, "c", 0, 100, 1);
    var during = state(node);
    Polling.await(() -> archives(node).localStatus().getFirst().error() != null);
    write(node, "c", 50, 150, 2);

    Files.delete(backups);
    Files.move(aside, backups);
    awaitArchived(node);

    assertThat(ranges(node)).hasSize(1);
    assertRestores(node, during);
  }
}
