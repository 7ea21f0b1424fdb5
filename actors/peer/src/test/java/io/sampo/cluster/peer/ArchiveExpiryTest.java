package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.BackupsTest.entry;
import static io.sampo.cluster.peer.BackupsTest.write;
import static io.sampo.cluster.peer.TestNode.get;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.backup.BackupFoundation;
import io.sampo.cluster.backup.archive.ArchiveClaims;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.shard.residency.ResidencySettings;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests what an archive keeps, and when data leave the store. */
class ArchiveExpiryTest extends ArchiveFixture {
  private static final String MARKER = "a private note";

  @Test
  void aDeletedPointLeavesTheStoreDespiteARestartAndAClosedReplica() {
    var residency = new ResidencySettings(Duration.ofMillis(100), 10);
    var first = start(1, FreePortAllocator.next(), residency);
    first.create(1, 1, null);
    writeMarked(first, 1);
    archive(first, 3600);
    delete(first, 0);
    awaitArchived(first);
    awaitBaseAfterRetention(first);
    Polling.await(() -> lastVacuum(first).isPresent());
    Polling.await(() -> first.node().dataPlane().registry.resident().isEmpty());
    stopPeers();
    var node = start(1, first.port(), residency);

    assertMarkerLeaves(node);

    assertRestores(node, state(node));
  }

  @Test
  void overwrittenPayloadsOnAllPeersLeaveTheStore() {
    var node = start(1, 2);
    node.create(2, 1, null);
    writeMarked(node, 10);
    archive(node, 3600);
    var marked = new PointSelector.Ids(LongStream.range(0, 10).mapToObj(PointId::num).toList());
    update(node, new UpdateRequest.SetPayload(note(""), marked, null, null));
    awaitArchived(node);
    awaitBaseAfterRetention(node);
    Polling.await(() -> lastVacuum(node).isPresent());

    assertMarkerLeaves(node);

    // Clean bases cause no further work.
    var vacuum = lastVacuum(node);
    var bases = bases(node);
    passRetention();
    awaitArchived(node);
    awaitArchived(node);
    assertThat(lastVacuum(node)).isEqualTo(vacuum);
    assertThat(bases(node)).isEqualTo(bases);
    assertRestores(node, state(node));
  }

  @Test
  void aVacuumWaitsForRoomForASecondCopy() {
    var room = new AtomicLong(Long.MAX_VALUE);
    disk = new TestNode.DiskLimits(Map.of(), _ -> room.get());
    var node = start(1);
    node.create(1, 1, null);
    writeMarked(node, 1);
    archive(node, 3600);
    delete(node, 0);
    awaitArchived(node);
    awaitBaseAfterRetention(node);
    Polling.await(() -> lastVacuum(node).isPresent());
    var before = lastVacuum(node);
    room.set(1);

    passRetention();

    Polling.await(() -> hasError(node, "second copy") || !lastVacuum(node).equals(before));
    assertThat(lastVacuum(node)).isEqualTo(before);
    room.set(Long.MAX_VALUE);
    passRetention();
    Polling.await(() -> !lastVacuum(node).equals(before));
  }

  /** Lets the period of the vacuum pass, and then the retention of the base before it. */
  private void assertMarkerLeaves(TestNode node) {
    awaitBaseAfterRetention(node);
    assertThat(mayStoreMarker()).isTrue();
    passRetention();
    Polling.await(() -> !mayStoreMarker());
  }

  @Test
  void aRestartFinishesTheDeletionOfExpiredChunks() throws IOException {
    var node = start(1);
    node.create(1, 1, null);
    archive(node, 3600);
    write(node, "c", 0, 10, 1);
    awaitArchived(node);
    var chunk = lastChunkWithOperations();
    var content = Files.readAllBytes(chunk);
    awaitBaseAfterRetention(node);
    passRetention();
    Polling.await(() -> !Files.exists(chunk));
    stopPeers();
    Files.write(chunk, content);

    start(1, node.port(), ResidencySettings.UNLIMITED);

    Polling.await(() -> !Files.exists(chunk));
  }

  private void passRetention() {
    clockOffsetMillis.addAndGet(Duration.ofMinutes(61).toMillis());
  }

  private void awaitBaseAfterRetention(TestNode node) {
    var before = bases(node);
    passRetention();
    Polling.await(() -> !before.containsAll(bases(node)));
    awaitArchived(node);
  }

  private static Optional<ArchiveClaims.Vacuum> lastVacuum(TestNode node) {
    return ArchiveClaims.vacuum(node.node().catalog(), entry(node).uuid());
  }

  /** Writes 100 points, of which the first ones have the marker. */
  private static void writeMarked(TestNode node, int marked) {
    var vectors = Map.<String, VectorValue>of("", new VectorValue.Dense(new float[] {1, 2}));
    var points =
        LongStream.range(0, 100)
            .mapToObj(id -> new Point(PointId.num(id), vectors, note(id < marked ? MARKER : "")))
            .toList();
    update(node, new UpdateRequest.Upsert(points, UpdateRequest.UpdateMode.UPSERT, null, null));
  }

  private static Payload note(String text) {
    return Payloads.encode(Map.of("note", text));
  }

  private static void update(TestNode node, UpdateRequest request) {
    get(node.node().points().update("c", request, UpdateFixtures.WAIT));
  }

  /** Searches all files in the peers' stores. Also returns true if one vanishes meanwhile. */
  private boolean mayStoreMarker() {
    try (var files = Files.walk(folder)) {
      return files
          .filter(file -> file.toString().contains("/snapshots/") && Files.isRegularFile(file))
          .anyMatch(file -> new String(LocalDisk.INSTANCE.read(file), ISO_8859_1).contains(MARKER));
    } catch (IOException | UncheckedIOException | StorageException _) {
      return true;
    }
  }

  @Test
  void aLongerRetentionAlsoKeepsTheRangesThatHaveEnded() throws IOException {
    var node = start(1);
    node.create(1, 1, null);
    archive(node, 3600);
    write(node, "c", 0, 10, 1);
    var early = state(node);
    configure(node, "sampo_changes", Map.of());
    Polling.await(() -> ranges(node).getFirst().endReason() != null);
    assertThat(hasRangeRetainedForAnHour(node)).isTrue();

    configure(node, "sampo_changes", Map.of("retain_sec", 86_400L));
    clockOffsetMillis.addAndGet(Duration.ofHours(2).toMillis());
    Polling.await(() -> !hasRangeRetainedForAnHour(node));

    assertRestores(node, early);
  }

  private boolean hasRangeRetainedForAnHour(TestNode node) {
    return descriptors(node).stream()
        .map(LocalDisk.INSTANCE::read)
        .anyMatch(bytes -> new String(bytes, UTF_8).matches("(?s).*retain\\w+\": ?3600\\b.*"));
  }

  @Test
  void retentionKeepsWhatTheRangeNeedsAndFinallyDeletesAll() throws IOException {
    var node = start(1);
    var backups = node.node().snapshots().backups();
    node.create(1, 1, null);
    write(node, "c", 0, 50, 1);
    archive(node, 3600);
    long firstMoment = ranges(node).getFirst().from().toEpochMilli();
    write(node, "c", 0, 10, 2);
    awaitArchived(node);
    clockOffsetMillis.addAndGet(Duration.ofMinutes(61).toMillis());
    Polling.await(() -> get(backups.list(_ -> {})).size() == 2);
    awaitArchived(node);
    clockOffsetMillis.addAndGet(Duration.ofMinutes(30).toMillis());
    delete(node, 3);
    var retained = state(node);
    awaitArchived(node);
    assertThat(ranges(node).getFirst().from().toEpochMilli()).isEqualTo(firstMoment);
    var oldest = get(backups.list(_ -> {})).getFirst().name();

    clockOffsetMillis.addAndGet(Duration.ofMinutes(40).toMillis());
    Polling.await(() ->
        get(backups.list(_ -> {})).stream().noneMatch(backup -> backup.name().equals(oldest)));

    assertThat(ranges(node).getFirst().from().toEpochMilli())
        .isBetween(firstMoment + 1, retained.millis());
    assertThat(storedFiles("archives")).noneMatch(name -> name.startsWith("0000000000_"));
    assertRestores(node, retained);
    get(node.node().collections().delete("c", null));
    get(node.node().collections().delete("r1", null));
    Polling.await(() ->
        get(archives(node).list(_ -> {})).stream()
            .flatMap(archive -> archive.ranges().stream())
            .allMatch(range -> range.endReason() != null));
    Polling.await(() -> {
      clockOffsetMillis.addAndGet(Duration.ofMinutes(5).toMillis());
      return node.node().catalog().keys().keySet().stream().noneMatch(BackupFoundation::ownsKey);
    });
    assertThat(storedFiles("")).isEmpty();
  }
}
