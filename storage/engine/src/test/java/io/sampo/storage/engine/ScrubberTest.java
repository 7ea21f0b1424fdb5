package io.sampo.storage.engine;

import static io.sampo.storage.engine.SegmentedShardTest.point;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.segment.SegmentFiles;
import io.sampo.storage.shard.ShardReadRequest;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that damage to sealed files, which a start does not read, is found and never spreads. */
class ScrubberTest {
  private static final int POINTS = 1200;
  private static final int DIMENSIONS = 256;

  @TempDir Path folder;
  private final List<StorageFailure> reported = new ArrayList<>();
  private final AtomicLong nanos = new AtomicLong();
  private Instant now = Instant.parse("2027-01-01T00:00:00Z");
  private Scrubber scrubber;
  private EngineHarness rig;

  @BeforeEach
  void sealOneSegment() {
    startScrubber();
    rig = new EngineHarness(folder.resolve("shard"), EngineHarness.plain(DIMENSIONS, Distance.DOT));
    rig.apply(
        new UpdateOperation.Upsert(
            LongStream.range(0, POINTS).mapToObj(id -> point(id, new float[DIMENSIONS])).toList()));
    rig.flush();
  }

  @AfterEach
  void close() {
    rig.close();
  }

  /** Replaces the scrubber as a start after a crash does. */
  private void startScrubber() {
    scrubber =
        new Scrubber(
            1 << 20, nanos::get, new ScrubStateFile(LocalDisk.INSTANCE, folder, () -> now));
  }

  private void addClosed() {
    scrubber.add(new ClosedShard(LocalDisk.INSTANCE, rig.folder()), () -> {});
  }

  /** Scrubs what is due, and returns the number of parts that were verified. */
  private int scrubDue() {
    var pauses = new ArrayList<Duration>();
    scrubber.scrubDue(pauses::add);
    return pauses.size();
  }

  private Path file(String name) {
    return SegmentFiles.folder(rig.folder(), 0).resolve(name);
  }

  private void flipBit(String name) throws IOException {
    var bytes = Files.readAllBytes(file(name));
    bytes[bytes.length / 2 + 24] ^= 1;
    Files.write(file(name), bytes, StandardOpenOption.WRITE);
  }

  private void restart() {
    rig.reopen();
    rig.engine().onDamage(reported::add);
    scrubber.add(rig.engine());
  }

  private void deleteHalfAndMerge() {
    rig.apply(
        new UpdateOperation.DeletePoints(
            LongStream.range(0, POINTS / 2).mapToObj(PointId::num).toList()));
    rig.runBackground();
  }

  private void assertOutOfService(String name) {
    assertThat(reported).singleElement().asString().contains(file(name).toString());
    assertThatThrownBy(rig::reopen).hasMessageContaining(file(name) + " is damaged");
  }

  @ParameterizedTest
  @ValueSource(strings = {"payloads", "vectors-0"})
  void aDamagedShardStaysClosedUntilItsFileIsRepaired(String name) throws IOException {
    flipBit(name);
    restart();

    scrubber.scrubDue(_ -> true);

    assertOutOfService(name);
    flipBit(name);
    restart();
    assertThat(rig.all()).hasSize(POINTS);
    assertThat(rig.folder().resolve(ShardIntegrityChecker.MARKER)).doesNotExist();
  }

  @Test
  void aPassIsPacedAndRepeatsWeekly() throws IOException {
    restart();
    var pauses = new ArrayList<Duration>();
    scrubber.scrubDue(pauses::add);
    assertThat(pauses.stream().mapToLong(Duration::toMillis).sum()).isBetween(1200L, 2000L);

    flipBit("rows");
    scrubber.scrubDue(_ -> true);
    assertThat(reported).isEmpty();

    nanos.addAndGet(Scrubber.PASS_INTERVAL.toNanos());
    scrubber.scrubDue(_ -> true);
    assertOutOfService("rows");
  }

  @Test
  void aClosedShardIsScrubbedWithinAWeekAndOpenedOnlyIfItIsDamaged() throws IOException {
    var openings = new AtomicInteger();
    scrubber.add(new ClosedShard(LocalDisk.INSTANCE, rig.folder()), openings::incrementAndGet);
    nanos.addAndGet(Scrubber.PASS_INTERVAL.toNanos());
    scrubber.scrubDue(_ -> true);
    assertThat(openings).hasValue(0);

    flipBit("vectors-0");
    nanos.addAndGet(Scrubber.PASS_INTERVAL.toNanos());
    scrubber.scrubDue(_ -> true);

    assertThat(openings).hasValue(1);
    assertThatThrownBy(rig::reopen).hasMessageContaining(file("vectors-0") + " is damaged");
  }

  @Test
  void aShardThatClosesAndOpensIsNotScrubbedAgain() {
    restart();
    scrubber.scrubDue(_ -> true);
    scrubber.add(new ClosedShard(LocalDisk.INSTANCE, rig.folder()), () -> {});
    restart();

    var pauses = new ArrayList<Duration>();
    scrubber.scrubDue(pauses::add);

    assertThat(pauses).isEmpty();
  }

  @Test
  void aShardThatWasClosedAtTheStartIsScrubbedWhenItOpens() throws IOException {
    addClosed();
    scrubDue();
    flipBit("vectors-0");
    startScrubber();
    addClosed();
    assertThat(scrubDue()).isZero();

    restart();
    scrubDue();

    assertOutOfService("vectors-0");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, -1, -10_000})
  void dailyRestartsAndAClockThatGoesBackDoNotPostponeAPass(int stepDays) {
    var scrubbedOn = new ArrayList<Integer>();
    for (int day = 0; day < 15; day++) {
      addClosed();
      if (scrubDue() > 0) {
        scrubbedOn.add(day);
      }
      nanos.addAndGet(Duration.ofDays(1).toNanos());
      scrubber.close();
      now = now.plus(Duration.ofDays(stepDays));
      startScrubber();
    }

    assertThat(scrubbedOn).containsExactly(0, 7, 14);
  }

  @Test
  void downtimeCountsTowardsTheNextPass() {
    addClosed();
    int parts = scrubDue();
    now = now.plus(Scrubber.PASS_INTERVAL);
    startScrubber();
    addClosed();

    assertThat(scrubDue()).isPositive().isEqualTo(parts);
  }

  @Test
  void aPassContinuesWithinAShardAfterEachCrashWhetherItIsOpenOrClosed() {
    addClosed();
    int parts = scrubDue();
    assertThat(parts).isGreaterThan(3);
    nanos.addAndGet(Scrubber.PASS_INTERVAL.toNanos());

    for (int crashes = 0; crashes < 3; crashes++) {
      if (crashes == 1) {
        restart();
      }
      nanos.addAndGet(Scrubber.POLL_INTERVAL.toNanos());
      scrubber.scrubDue(_ -> false);
      startScrubber();
      addClosed();
    }

    assertThat(scrubDue()).isEqualTo(parts - 3);
  }

  @Test
  void aDamagedScheduleStartsThePassesOver() throws IOException {
    addClosed();
    int parts = scrubDue();
    var state = folder.resolve(ScrubStateFile.NAME);
    for (int at = 0; at < Files.size(state); at += 4) {
      var bytes = Files.readAllBytes(state);
      bytes[at] ^= 1;
      Files.write(state, bytes);
      startScrubber();
      addClosed();

      assertThat(scrubDue()).as("byte %d", at).isEqualTo(parts);
    }
  }

  @Test
  void growingFilesOfAnOpenShardAreVerified() throws IOException {
    rig.apply(
        new UpdateOperation.DeletePoints(LongStream.range(0, 9).mapToObj(PointId::num).toList()));
    rig.flush();
    restart();
    try (var log = new RandomAccessFile(file("deleted").toFile(), "rw")) {
      log.write(0xFF);
    }

    scrubDue();

    assertOutOfService("deleted");
  }

  @Test
  void anOpenShardRewritesItsDamagedManifest() throws IOException {
    restart();
    flipBit("../manifest.json");

    scrubDue();

    restart();
    assertThat(rig.all()).hasSize(POINTS);
    assertThat(reported).isEmpty();
  }

  @Test
  void filesThatAMergeDeletesDuringAPassAreNotDamaged() {
    restart();

    scrubber.scrubDue(_ -> {
      deleteHalfAndMerge();
      rig.flush();
      return true;
    });

    assertThat(file("rows")).doesNotExist();
    assertThat(reported).isEmpty();
  }

  @Test
  void aPassFollowsVectorsThroughPayloadRewrites() throws IOException {
    flipBit("vectors-0");
    restart();
    var all = LongStream.range(0, POINTS).mapToObj(PointId::num).toList();

    scrubber.scrubDue(_ -> {
      rig.apply(new UpdateOperation.ClearPayload(all));
      rig.runBackground();
      rig.flush();
      return true;
    });

    assertThat(file("vectors-0")).doesNotExist();
    assertThat(reported).singleElement().asString().contains("vectors-0");
  }

  @Test
  void aMergeRejectsDamageThatFollowedTheLastScrub() throws IOException {
    restart();
    scrubber.scrubDue(_ -> true);
    flipBit("vectors-0");

    deleteHalfAndMerge();

    assertOutOfService("vectors-0");
  }

  @Test
  void damagedPointsAreNotSentToOtherReplicas() throws IOException {
    flipBit("vectors-0");
    restart();

    assertThatThrownBy(() ->
            rig.engine()
                .view()
                .readSync(new ShardReadRequest.ReadPointStates(null, POINTS), EngineHarness.LATE))
        .isInstanceOf(StorageException.class);

    assertOutOfService("vectors-0");
  }

  @Test
  void aViewWhoseFilesAreDeletedStillHasTheTimestampsForAClientsRead() throws IOException {
    restart();
    var view = rig.engine().view();
    Files.delete(file("vectors-0"));

    assertThat(view.states(null, POINTS, EngineHarness.LATE.loadingAtMost(0))).hasSize(POINTS);
    assertThat(reported).isEmpty();
  }

  @Test
  void aWriteDoesNotSelectItsPointsFromDamagedRows() throws IOException {
    var name = "rows";
    rig.apply(
        new UpdateOperation.CreateFieldIndex(
            JsonPath.of("n"), FieldSchema.of(FieldSchema.FieldType.INTEGER)));
    rig.flush();
    restart();
    flipBit(name);
    var filter =
        Filter.ALL.and(Filter.mustNot(Condition.Field.match("n", new Condition.Match.Int(7))));

    assertThatThrownBy(() ->
            rig.engine()
                .view()
                .readSync(new ShardReadRequest.MatchingIds(filter), EngineHarness.LATE))
        .isInstanceOf(StorageException.class);
    assertOutOfService(name);
  }

  @Test
  void aSnapshotKeepsTheOriginalChecksums() throws IOException {
    flipBit("vectors-0");
    restart();
    var frozen = folder.resolve("frozen");

    rig.engine().freeze(frozen, new byte[0]).toCompletableFuture().join();

    assertThatThrownBy(() -> ShardSnapshotValidator.validate(frozen))
        .hasMessageContaining("vectors-0 is damaged");
  }
}
