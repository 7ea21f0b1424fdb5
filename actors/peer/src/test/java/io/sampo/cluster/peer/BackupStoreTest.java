package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.BackupsTest.backup;
import static io.sampo.cluster.peer.BackupsTest.restore;
import static io.sampo.cluster.peer.BackupsTest.write;
import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.upkeep.Issue;
import io.sampo.cluster.backup.store.SnapshotStore;
import io.sampo.cluster.backup.store.TestBucket;
import io.sampo.shard.residency.ResidencySettings;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that the files of backups are copies of their own, and what follows from damage to them.
 */
class BackupStoreTest extends CopyFixture {
  @Test
  void aBackupSharesNoFileWithTheLiveOrTheRestoredCollection() throws IOException {
    var node = start(1);
    var before = fill();
    var backup = backup(node);
    assertThat(dataFiles()).noneMatch(ImmutableFileOperations::isLinked);

    Fault.FLIPPED.apply(live(node, "rows"));

    assertRestores(node, backup, before);
    assertThat(dataFiles()).noneMatch(ImmutableFileOperations::isLinked);
  }

  @Test
  void theNextBackupStoresOnlyADamagedFileAgain() throws IOException {
    var node = start(1);
    fill();
    var first = backup(node);
    var file = storedCopyOf(live(node, "rows"));
    for (var fault : Fault.values()) {
      fault.apply(file);

      assertThat(backup(node).addedBytes()).isEqualTo(Files.size(live(node, "rows")));
      assertThat(backup(node).addedBytes()).isZero();
      get(node.node().snapshots().backups().verify(first.name()));
    }
  }

  @Test
  void anObjectIsDownloadedOnlyAfterItWasOverwritten() throws Exception {
    bucket = TestBucket.start();
    var node = start(1);
    var before = fill();
    backup(node);
    assertThat(backup(node).addedBytes()).isZero();
    assertThat(bucket.downloads()).isZero();
    var object =
        Collections.max(
            bucket.store().list("backups/files/0"),
            Comparator.comparingLong(SnapshotStore.StoredFile::sizeBytes));

    bucket.store().write(object.name(), new byte[(int) object.sizeBytes()]);
    var next = backup(node);

    assertThat(bucket.downloads()).isOne();
    assertRestores(node, next, before);
  }

  @Test
  void aStartReplacesTheLinksOfAnEarlierReleaseAndReportsADamagedOne() throws IOException {
    var first = start(1);
    fill();
    var backup = backup(first);
    stopPeers();
    var intact = storedCopyOf(live(first, "rows"));
    Files.delete(intact);
    Files.createLink(intact, live(first, "rows"));
    var damaged = storedCopyOf(live(first, "vectors-0"));
    Fault.FLIPPED.apply(Files.createLink(folder.resolve("shared"), damaged));

    var node = start(1, first.port(), ResidencySettings.UNLIMITED);

    Polling.await(() ->
        node.node().upkeep().listIssues().stream()
            .anyMatch(issue ->
                issue instanceof Issue.LinkedBackup(var name, var reason, _)
                    && name.equals(backup.name())
                    && reason.contains(damaged.toString())));
    assertThat(dataFiles()).filteredOn(ImmutableFileOperations::isLinked).containsExactly(damaged);
    assertThat(intact).hasSameBinaryContentAs(live(first, "rows"));
  }

  @Test
  void aDamagedDescriptorKeepsItsFilesAndHidesNoOtherBackup() throws IOException {
    var node = start(1);
    var before = fill();
    var damaged = backup(node);
    var other = backup(node);
    var descriptor = folder.resolve("peer-1/snapshots/backups/" + damaged.name() + ".json");
    var content = Files.readString(descriptor);

    // With this bit flipped, the backup would seem to need none of the shared files.
    Files.writeString(descriptor, content.replace("\"peer\":0", "\"peer\":1"));

    var warnings = new ArrayList<String>();
    assertThat(get(node.node().snapshots().backups().list(warnings::add))).containsExactly(other);
    assertThat(warnings).singleElement().asString().contains(damaged.name());
    assertThatThrownBy(() -> restore(node, damaged)).hasMessageContaining("checksum");
    get(node.node().snapshots().backups().delete(other.name()));
    Files.writeString(descriptor, content);
    assertRestores(node, damaged, before);
  }

  @Test
  void aScheduleCountsOnlyGoodBackups() throws IOException {
    var node = start(1);
    node.create(1, 1, null);
    write(node, "c", 0, 10, 1);
    var good = runHourly(node, 2);
    var shared = dataFiles();
    write(node, "c", 10, 20, 1);
    var damaged = runHourly(node, 2);
    damageAllBut(shared);
    write(node, "c", 20, 30, 1);

    var third = runHourly(node, 2);
    assertThat(bases(node)).containsExactly(good, damaged, third);
    var fourth = runHourly(node, 2);
    assertThat(bases(node)).containsExactly(third, fourth);
  }

  @Test
  void anArchiveKeepsTheBaseBeforeADamagedOne() throws IOException {
    var node = start(1);
    node.create(1, 1, null);
    archive(node, 3600);
    var good = bases(node).getFirst();
    write(node, "c", 0, 10, 1);
    awaitArchived(node);
    clockOffsetMillis.addAndGet(Duration.ofMinutes(61).toMillis());
    Polling.await(() -> bases(node).size() == 2);
    awaitArchived(node);
    damageAllBut(List.of());

    clockOffsetMillis.addAndGet(Duration.ofMinutes(61).toMillis());

    Polling.await(() -> damage(node) != null || !bases(node).contains(good));
    assertThat(bases(node)).contains(good);
    assertRestores(node, state(node));
  }

  @Test
  void listsWarnOfAMissingPeer() {
    var snapshots = start(1, 2).node().snapshots();
    var warnings = new ArrayList<String>();
    get(snapshots.backups().list(warnings::add));
    peers.removeLast().close();

    get(snapshots.backups().list(warnings::add));
    get(snapshots.archives().list(warnings::add));

    assertThat(warnings).hasSize(2).allMatch(text -> text.startsWith("Peer 2 does not respond"));
  }

  private void damageAllBut(List<Path> spared) throws IOException {
    for (var file : dataFiles()) {
      if (!spared.contains(file) && Files.size(file) > 0) {
        Fault.FLIPPED.apply(file);
      }
    }
  }

  private List<Path> dataFiles() {
    return storedFiles("files").stream()
        .map(folder.resolve("peer-1/snapshots/backups/files/0")::resolve)
        .toList();
  }

  private Path storedCopyOf(Path live) {
    var content = LocalDisk.INSTANCE.read(live);
    return dataFiles().stream()
        .filter(file -> Arrays.equals(LocalDisk.INSTANCE.read(file), content))
        .findAny()
        .orElseThrow();
  }
}
