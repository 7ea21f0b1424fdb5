package io.sampo.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.io.ScriptedDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.schema.Distance;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests merges on a disk that is short of space. */
class MergeSpaceTest implements DiskBudget.Volume {
  private static final long MIB = 1 << 20;
  private static final int DIMENSIONS = 256;

  @TempDir Path folder;

  private long freeBytes = 100 * MIB;
  private long nanos;

  @Override
  public long usableBytes() {
    return freeBytes;
  }

  /** The budget's unit is 10 MiB. */
  @Override
  public long totalBytes() {
    return 200 * MIB;
  }

  private EngineHarness shard(long sealBytes) {
    var disk = new ScriptedDisk();
    disk.budget(DiskBudget.of(this, () -> nanos += 1_000_000_000));
    return new EngineHarness(
        folder, EngineHarness.plain(DIMENSIONS, Distance.DOT), disk, sealBytes);
  }

  /** Upserts points of 1 KiB. */
  private static void upsert(EngineHarness shard, long from, long to) {
    for (long id = from; id < to; id++) {
      shard.apply(SegmentedShardTest.upsert(SegmentedShardTest.point(id, new float[DIMENSIONS])));
    }
  }

  private static void delete(EngineHarness shard, long count) {
    shard.apply(
        new UpdateOperation.DeletePoints(
            LongStream.range(0, count).mapToObj(PointId::num).toList()));
    shard.flush();
    shard.runBackground();
  }

  private static long merges(EngineHarness shard) {
    return shard.engine().stats().optimizations().count();
  }

  @Test
  void aMergeWaitsUntilItLeavesRoomForUpserts() {
    freeBytes = 25 * MIB + 1000;
    try (var shard = shard(20_000)) {
      upsert(shard, 0, 300);
      shard.runBackground();
      assertThat(merges(shard)).isZero();
      assertThat(shard.engine().info().toString()).contains("no space left");

      freeBytes = 30 * MIB;
      shard.pass(Duration.ofMinutes(1));
      shard.engine().retryIndexes();
      shard.runBackground();

      assertThat(merges(shard)).isPositive();
      assertThat(shard.engine().info().toString()).doesNotContain("no space left");
    }
  }

  @Test
  void aMergeThatLacksDescriptorsIsTriedAgain() {
    var disk = new ScriptedDisk();
    try (var shard =
        new EngineHarness(folder, EngineHarness.plain(DIMENSIONS, Distance.DOT), disk, 20_000)) {
      upsert(shard, 0, 300);
      disk.onCreate(file -> {
        throw StorageException.of(file, new IOException("Too many open files"));
      });
      shard.runBackground();
      assertThat(shard.engine().info().toString()).contains("Too many open files");

      disk.onCreate(_ -> {});
      shard.pass(Duration.ofMinutes(1));
      shard.engine().retryIndexes();
      shard.runBackground();

      assertThat(merges(shard)).isPositive();
    }
  }

  @Test
  void aFullDiskVacuumsBelowTheThresholdsWhatFitsInItsReserve() {
    try (var shard = shard(EngineHarness.LARGE_SEGMENTS)) {
      upsert(shard, 0, 900);
      delete(shard, 100);
      assertThat(merges(shard)).as("with room").isZero();

      freeBytes = 3 * MIB;
      delete(shard, 101);
      assertThat(merges(shard)).as("too large for the reserve").isZero();

      freeBytes = 15 * MIB;
      delete(shard, 102);
      assertThat(merges(shard)).isEqualTo(1);
      assertThat(shard.all()).hasSize(798);
    }
  }

  @Test
  void anEmptiedSegmentIsVacuumedWhenDeletionsHaveUsedUpTheirRoom() {
    try (var shard = shard(EngineHarness.LARGE_SEGMENTS)) {
      upsert(shard, 0, 200);
      freeBytes = MIB;

      delete(shard, 200);

      assertThat(merges(shard)).isEqualTo(1);
    }
  }
}
