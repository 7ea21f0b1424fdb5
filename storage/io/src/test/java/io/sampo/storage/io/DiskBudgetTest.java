package io.sampo.storage.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.io.DiskBudget.Level;
import io.sampo.storage.io.DiskBudget.Use;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiskBudgetTest implements DiskBudget.Volume {
  private static final long MIB = 1 << 20;

  /** The unit of the default volume. */
  private static final long R = 2 * MIB;

  @TempDir Path folder;

  private long total = 20 * R;
  private long used;
  private long nanos;

  @Override
  public long usableBytes() {
    return total - used - ballastBytes();
  }

  @Override
  public long totalBytes() {
    return total;
  }

  private long ballastBytes() {
    return folder.resolve(Ballast.NAME).toFile().length();
  }

  private void leave(long freeBytes) {
    used = total - freeBytes - ballastBytes();
    nanos += 1_000_000_000;
  }

  private DiskBudget budget() {
    var budget = new DiskBudget(this, Ballast.in(folder), Runnable::run, () -> nanos);
    budget.maintain();
    return budget;
  }

  @ParameterizedTest
  @ValueSource(longs = {12, 200, 1280, 30_000, 16_000_000})
  void theFloorsFallInTheOrderOfTheUses(long totalMib) {
    total = totalMib * MIB;
    var budget = DiskBudget.of(this, () -> nanos);

    assertThat(Arrays.stream(Use.values()).map(budget::floorBytes))
        .isSortedAccordingTo(Comparator.reverseOrder())
        .allMatch(floor -> floor > 0 && floor < DiskBudget.lowMarkBytes(total));
  }

  @Test
  void aLevelEndsOnlyWellAboveItsMark() {
    var budget = budget();
    long[] free = {4 * R, 4 * R - 1, 2 * R, 2 * R - 1, 2 * R + 1, 3 * R, 4 * R + 1, 5 * R};

    var levels =
        Arrays.stream(free)
            .mapToObj(bytes -> {
              leave(bytes);
              return budget.level();
            });

    assertThat(levels)
        .containsExactly(
            Level.OK, Level.LOW, Level.LOW, Level.FULL, Level.FULL, Level.LOW, Level.LOW, Level.OK);
  }

  @Test
  void anUpsertMayCrossTheMarkAndThenOnlyLaterRanksWrite() {
    var budget = budget();
    leave(2 * R + 1);
    assertThat(budget.hasRoom(Use.BULK, 1)).isFalse();
    assertThat(budget.hasRoom(Use.UPSERT, 100)).isTrue();

    leave(2 * R - 99);

    assertThat(budget.hasRoom(Use.UPSERT, 1)).isFalse();
    assertThat(budget.hasRoom(Use.REPLICATION, R / 2)).isTrue();
  }

  @Test
  void theLevelNeverWaitsForTheDiskAndQueuesOneMeasurement() {
    var waiting = new ArrayDeque<Runnable>();
    var budget = new DiskBudget(this, null, waiting::add, () -> nanos);
    leave(0);

    assertThat(budget.level()).isEqualTo(Level.OK);
    assertThat(budget.level()).isEqualTo(Level.OK);
    waiting.remove().run();

    assertThat(budget.level()).isEqualTo(Level.FULL);
    assertThat(waiting).isEmpty();
  }

  @Test
  void anEnlargedVolumeIsNoLongerFull() {
    var budget = budget();
    leave(0);
    assertThat(budget.level()).isEqualTo(Level.FULL);

    total *= 2;
    nanos += 1_000_000_000;

    assertThat(budget.level()).isEqualTo(Level.OK);
    assertThat(budget.totalBytes()).isEqualTo(total);
  }

  @Test
  void onlyAWriterThatNeedsItAndMayHaveItGetsBallast() {
    var budget = budget();
    leave(0);

    budget.maintain();
    assertThat(budget.hasRoom(Use.UPSERT, 1)).isFalse();
    assertThat(budget.hasRoom(Use.REPLICATION, 1)).isFalse();
    assertThat(budget.hasRoom(Use.REWRITE, R)).isFalse();
    assertThat(ballastBytes()).isEqualTo(R / 2);

    assertThat(budget.hasRoom(Use.DELETION, 1000)).isTrue();
    assertThat(ballastBytes()).isBetween(R / 4, R / 2 - 1000);
  }

  @Test
  void theBallastOutlivesARestartAndReturnsWithoutFillingTheDisk() {
    var _ = budget();
    leave(0);
    var restarted = budget();
    assertThat(restarted.hasRoom(Use.METADATA, R / 4)).isTrue();
    long left = ballastBytes();

    leave(5 * R / 2);
    restarted.maintain();
    assertThat(ballastBytes()).isEqualTo(left);

    leave(3 * R);
    restarted.maintain();
    assertThat(ballastBytes()).isEqualTo(R / 2);
    assertThat(restarted.hasRoom(Use.UPSERT, 1)).isTrue();
  }

  @Test
  void aRoomyVolumeHasNoBallast() {
    total = 30_000 * MIB;
    var budget = budget();
    assertThat(folder).isEmptyDirectory();

    leave(4000 * MIB);
    budget.maintain();
    assertThat(ballastBytes()).isEqualTo(32 * MIB);

    leave(10_000 * MIB);
    budget.maintain();
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void aMeteredFileStopsAtItsFloor() {
    var budget = budget();
    var meter = budget.meter(Use.BULK, folder.resolve("file"));

    assertThatThrownBy(
            () -> {
              while (usableBytes() > 0) {
                meter.accept(5000);
                used += 5000;
              }
            })
        .isInstanceOfSatisfying(StorageException.class, e -> assertThat(e.isDiskFull()).isTrue());

    assertThat(usableBytes() - budget.floorBytes(Use.BULK)).isBetween(0L, 5000L);
  }

  @Test
  void copiesOfGraphsStayBelowATenthTheLowMarkAndTheQuota() {
    var budget = budget();
    leave(9 * R);
    assertThat(budget.copyRoom(R, false, 100)).isEqualTo(R);
    assertThat(budget.copyRoom(R, true, 100)).isBetween(R / 2, R - 1);

    assertThat(budget.copyRoom(R, false, 50)).isZero();

    leave(4 * R);
    assertThat(budget.copyRoom(0, true, 100)).isZero();
  }

  @Test
  void theFoldersOfANodeShareItsBudgetUntilItCloses() {
    var wal = folder.resolve("storage/wal");
    LocalDisk.INSTANCE.createFolder(wal);

    try (var budget = DiskBudget.open(folder.resolve("storage"))) {
      assertThat(DiskBudget.of(wal)).isSameAs(budget).isSameAs(LocalDisk.INSTANCE.budget(wal));
      assertThat(DiskBudget.of(folder)).isNotSameAs(budget);
    }

    assertThat(LocalDisk.INSTANCE.budget(wal)).isSameAs(DiskBudget.UNLIMITED);
  }
}
