package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.BackupsTest.points;
import static io.sampo.cluster.peer.BackupsTest.write;
import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.sampo.cluster.backup.store.TestBucket;
import io.sampo.cluster.raft.TestInstruments;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.shard.residency.ResidencySettings;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a node and a copy of its disks that share a store. */
class ArchiveCopyTest extends ArchiveFixture {
  /** A copy of a running node looks like its successor. That of a stopped one starts first. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCopyOfTheNodeGetsNoWriteIntoItsMoments(boolean isRunning) throws Exception {
    bucket = TestBucket.start();
    var original = start(1);
    original.create(1, 1, null);
    archive(original, 3600);
    write(original, "c", 0, 10, 1);
    var before = state(original);
    awaitArchived(original);
    if (!isRunning) {
      stopPeers();
    }
    copyDisks();

    try (var copy = startCopy()) {
      write(copy, "c", 5, 20, 2);
      awaitArchived(copy);
      var node = isRunning ? original : start(1, original.port(), ResidencySettings.UNLIMITED);
      if (isRunning) {
        assertRestores(node, state(node));
      }
      Polling.await(() -> damage(node) != null);
      awaitArchived(node);
      write(node, "c", 0, 3, 3);
      write(copy, "c", 30, 40, 4);
      awaitArchived(copy);

      assertThat(damage(node)).contains("a copy of this cluster");
      assertRestores(node, before);
      assertRestores(node, state(node));
      assertRestores(copy, state(copy));
      get(archives(node).restore("c", "latest", "last", _ -> {}));
      assertThat(points(node, "last")).isEqualTo(points(node, "c"));

      switchOff(copy);
      var error = catchThrowable(() -> get(archives(copy).delete("c")));
      assertThat(error).hasMessageContaining("the other may need its ranges");
      get(
          archives(copy)
              .delete(
                  String.valueOf(error.getMessage())
                      .replaceAll(".* (\\S+) \\(this cluster's\\).*", "$1")));
      if (isRunning) { // otherwise the copy has kept the range that both had
        assertRestores(node, before);
      }
      assertRestores(node, state(node));
    }
  }

  @Test
  void theMomentsBetweenAPartingAndTheNextBaseAreRestored() throws Exception {
    bucket = TestBucket.start();
    var node = start(1);
    node.create(1, 1, null);
    archive(node, 3600);
    awaitArchived(node);
    copyDisks();
    try (var copy = startCopy()) {
      write(copy, "c", 5, 20, 2);
      awaitArchived(copy);
    }
    var bases = occupy(node.node().parts.executors.copies());
    State between;
    try {
      write(node, "c", 0, 10, 1);
      Polling.await(() -> damage(node) != null);
      write(node, "c", 8, 12, 3);
      between = state(node);
      write(node, "c", 0, 30, 4);
    } finally {
      bases.complete(null);
    }

    Polling.await(() -> ranges(node).size() == 2);
    assertRestores(node, between);
    assertRestores(node, state(node));
  }

  @Test
  void theScheduleOfACopyDeletesNoBackupThatTheOriginalHasTakenSince() throws Exception {
    bucket = TestBucket.start();
    var node = start(1);
    node.create(1, 1, null);
    runHourly(node, 1);
    copyDisks();
    var ofOriginal = runHourly(node, 1);
    stopPeers();

    try (var copy = startCopy()) {
      var first = runHourly(copy, 1);
      runHourly(copy, 1);

      assertThat(bases(copy)).contains(ofOriginal).doesNotContain(first);
    }
  }

  @Test
  void theOriginalStartsOverIfACopyDeletesTheArchiveUnnoticed() throws Exception {
    bucket = TestBucket.start();
    // No hour may begin by itself.
    clockOffsetMillis.set(3_600_000 - System.currentTimeMillis() % 3_600_000);
    var node = start(1);
    node.create(1, 1, null);
    archive(node, 86_400);
    write(node, "c", 0, 10, 1);
    awaitArchived(node);
    copyDisks();
    try (var copy = startCopy()) {
      write(copy, "c", 5, 20, 2);
      awaitArchived(copy);
      switchOff(copy);
      get(archives(copy).delete("c"));
    }

    passHour();

    Polling.await(() -> damage(node) != null);
    awaitArchived(node);
    assertRestores(node, state(node));
  }

  @Test
  void aCopyDoesNotDeleteWhatTheOriginalHasBegunSince() throws Exception {
    bucket = TestBucket.start();
    var first = start(1);
    first.create(1, 1, null);
    archive(first, 3600);
    switchOff(first);
    Polling.await(() -> ranges(first).getFirst().endReason() != null);
    stopPeers();
    copyDisks();
    var node = start(1, first.port(), ResidencySettings.UNLIMITED);
    archive(node, 3600);
    Polling.await(() -> ranges(node).size() == 2);

    try (var copy = startCopy()) {
      assertThatThrownBy(() -> get(archives(copy).delete("c")))
          .hasMessageContaining("is writing the archive");
    }

    assertThat(ranges(node))
        .extracting(range -> range.endReason() == null)
        .containsExactly(false, true);
  }

  /** The ended range returns as it would with a peer that has a store of its own. */
  @Test
  void anEndedRangeWhoseSessionIsForgottenIsNotReportedAsACopy() throws IOException {
    var node = start(1);
    node.create(1, 1, null);
    archive(node, 86_400);
    switchOff(node);
    Polling.await(() -> ranges(node).getFirst().endReason() != null);
    var archives = folder.resolve("peer-1/snapshots/backups/archives");
    var aside = Files.move(archives, folder.resolve("aside"));
    passHour();
    Polling.await(() -> node.node().catalog().keys().isEmpty());
    Files.move(aside, archives);

    archive(node, 86_400);

    Polling.await(() -> ranges(node).size() == 2);
    assertThat(damage(node)).isNull();
  }

  private static void switchOff(TestNode peer) {
    configure(peer, "sampo_changes", Map.of());
  }

  private void copyDisks() throws IOException {
    var clone = Files.createDirectory(folder.resolve("clone"));
    try (var files = Files.walk(folder.resolve("peer-1"))) {
      for (var file : files.toList()) {
        Files.copy(file, clone.resolve(folder.relativize(file)));
      }
    }
  }

  private TestNode startCopy() {
    var copy =
        TestNode.start(
            folder.resolve("clone"),
            1,
            FreePortAllocator.next(),
            Optional.empty(),
            0,
            Optional.ofNullable(bucket).map(TestBucket::settings),
            clock,
            new TestInstruments(),
            ResidencySettings.UNLIMITED,
            disk);
    get(copy.node().loaded());
    return copy;
  }
}
