package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.BackupsTest.write;
import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.backup.store.FolderSnapshotStore;
import io.sampo.cluster.backup.store.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests archives whose files are missing or damaged. */
class ArchiveDamageTest extends ArchiveFixture {
  @Test
  void damagedDescriptorsDoNotStopTheRetention() throws IOException {
    var node = start(1);
    node.create(1, 1, null);
    archive(node, 3600);
    var damaged = descriptors(node).getFirst();
    var ofDamaged = bases(node).getFirst();
    configure(node, "sampo_changes", Map.of());
    Polling.await(() -> ranges(node).getFirst().endReason() != null);
    Files.writeString(damaged, "{");
    Files.setLastModifiedTime(damaged, FileTime.from(clock.instant().plus(Duration.ofHours(2))));
    archive(node, 3600);
    var oldest = bases(node).getLast();
    assertThatThrownBy(() -> get(node.node().snapshots().backups().delete(oldest)))
        .hasMessageContaining("is a base of archive");

    write(node, "c", 0, 10, 1);
    awaitArchived(node);
    clockOffsetMillis.addAndGet(Duration.ofMinutes(61).toMillis());
    Polling.await(() -> bases(node).size() == 3);
    var oldestFile = folder.resolve("peer-1/snapshots/backups/" + oldest + ".json");
    Files.writeString(oldestFile, "{");
    clockOffsetMillis.addAndGet(Duration.ofMinutes(61).toMillis());
    Polling.await(() -> !Files.exists(oldestFile));
    assertThat(bases(node)).hasSize(2).contains(ofDamaged);

    clockOffsetMillis.addAndGet(Duration.ofMinutes(61).toMillis());
    Polling.await(() -> !Files.exists(damaged));
    assertThat(bases(node)).hasSize(1).doesNotContain(ofDamaged);
    assertThat(Path.of(damaged.toString().replace(".json", ""))).doesNotExist();
    assertRestores(node, state(node));
  }

  @Test
  void replacesTheDamagedBaseOfAnIdleCollection() throws IOException {
    var node = start(1);
    node.create(1, 1, null);
    write(node, "c", 0, 10, 1);
    archive(node, 3600);
    var damaged = folder.resolve("peer-1/snapshots/backups/" + bases(node).getFirst() + ".json");
    Files.writeString(damaged, "{");
    passHour();
    Polling.await(() -> damage(node) != null);
    passHour();

    Polling.await(() -> !Files.exists(damaged) && !ranges(node).isEmpty());
    assertRestores(node, state(node));
  }

  @Test
  void aLostChunkEndsTheRangeAndCausesANewBase() throws IOException {
    var node = start(1);
    node.create(1, 1, null);
    archive(node, 86_400);
    write(node, "c", 0, 10, 1);
    var before = state(node);
    assertRestores(node, before);
    write(node, "c", 5, 20, 2);
    var lost = state(node);
    awaitArchived(node);
    var chunk = lastChunkWithOperations();
    var aside = Files.move(chunk, folder.resolve("aside"));

    passHour();
    Polling.await(() -> damage(node) != null && bases(node).size() == 2);
    awaitArchived(node);

    assertThat(ranges(node)).hasSize(2);
    assertThat(ranges(node).getFirst().endReason()).contains("lacks its chunk");
    assertThatThrownBy(() -> assertRestores(node, lost)).hasMessageContaining("Restorable are: ");
    assertRestores(node, before);
    assertRestores(node, state(node));

    Files.move(aside, chunk);
    get(node.node().snapshots().backups().verify(bases(node).getFirst()));
    assertThat(ranges(node)).hasSize(1);
    assertRestores(node, lost);
  }

  @Test
  void verifyingABaseFindsADamagedChunk() throws IOException {
    var node = start(1);
    node.create(1, 1, null);
    archive(node, 3600);
    write(node, "c", 0, 10, 1);
    awaitArchived(node);
    var backups = node.node().snapshots().backups();
    var base = bases(node).getFirst();
    get(backups.verify(base));
    var bytes = Files.readAllBytes(lastChunkWithOperations());
    bytes[bytes.length - 9]++;
    Files.write(lastChunkWithOperations(), bytes);

    assertThatThrownBy(() -> get(backups.verify(base))).hasMessageContaining("checksum");

    assertThat(damage(node)).contains("chunk");
    awaitArchived(node);
    assertRestores(node, state(node));
    assertThatThrownBy(() -> get(backups.verify(base))).hasMessageContaining("lacks its chunk");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBaseWithALostOrDamagedFileIsReplaced(boolean isLost) throws IOException {
    var node = start(1);
    node.create(1, 1, null);
    write(node, "c", 0, 100, 1);
    archive(node, 86_400);
    var before = state(node);
    var store = FolderSnapshotStore.open(folder.resolve("peer-1/snapshots"));
    var file =
        Collections.max(
            store.list("backups/files/0"),
            Comparator.comparingLong(SnapshotStore.StoredFile::sizeBytes));

    if (isLost) {
      store.remove(file.name());
      passHour();
    } else {
      store.write(file.name(), new byte[(int) file.sizeBytes()]);
      assertThatThrownBy(() -> assertRestores(node, before)).hasMessageContaining("is damaged");
    }

    Polling.await(() -> damage(node) != null && bases(node).size() == 2);
    awaitArchived(node);
    assertRestores(node, state(node));
  }

  @Test
  void deletesAnUnreadableBaseAfterADay() throws IOException {
    var node = start(1);
    node.create(1, 1, null);
    archive(node, 604_800);
    var oldest = folder.resolve("peer-1/snapshots/backups/" + bases(node).getFirst() + ".json");
    write(node, "c", 0, 10, 1);
    awaitArchived(node);
    clockOffsetMillis.set(Duration.ofHours(25).toMillis());
    Polling.await(() -> bases(node).size() == 2);
    var unneeded = Files.createFile(oldest.resolveSibling("files/0/unneeded"));

    Files.writeString(oldest, "{");
    passHour();
    Polling.await(() -> damage(node) != null);
    clockOffsetMillis.addAndGet(Duration.ofHours(25).toMillis());

    Polling.await(() -> !Files.exists(oldest) && !Files.exists(unneeded));
    assertRestores(node, state(node));
  }

  @Test
  void replacesTheDamagedDescriptorOfTheGrowingRange() throws IOException {
    var node = start(1);
    node.create(1, 1, null);
    archive(node, 3600);
    write(node, "c", 0, 10, 1);
    var before = state(node);
    write(node, "c", 5, 20, 2);

    Files.writeString(descriptors(node).getFirst(), "");
    awaitArchived(node);

    assertRestores(node, before);
  }
}
