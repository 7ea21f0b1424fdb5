package io.sampo.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.io.ScriptedDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.memory.PageCache;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.UpdateOperation.Upsert;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.segment.EngineSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The disk reports a write error to only one fsync, as Linux does. */
class FailedFsyncTest {
  @TempDir Path folder;

  private SegmentedShard shardWithWriteError(Executor flushes) {
    var disk = new ScriptedDisk();
    Executor never = _ -> {};
    var settings =
        new EngineSettings(
            disk,
            Runnable::run,
            1,
            flushes,
            never,
            never,
            1,
            4096,
            1 << 20,
            () -> EngineHarness.NOW,
            () -> false,
            MemoryBudget.unlimited(),
            new PageCache(() -> 1L << 30, (_, _) -> 0, never, () -> 0),
            UUID::randomUUID,
            _ -> {});
    var shard =
        SegmentedShard.open(
            folder.resolve("shard"), EngineHarness.plain(2, Distance.DOT), settings);
    var point = new Point(PointId.num(1), Map.of(), Payload.EMPTY);
    assertThat(shard.apply(1, EngineHarness.stamp(1), new Upsert(List.of(point)))).isEmpty();
    disk.beforeForce(file -> {
      disk.beforeForce(_ -> {});
      throw StorageException.of(file, new IOException("Input/output error"));
    });
    return shard;
  }

  private static void assertFails(CompletionStage<?> task) {
    assertThatThrownBy(task.toCompletableFuture()::join).hasCauseInstanceOf(StorageException.class);
  }

  @Test
  void aSnapshotFindsTheErrorAndFailsTheShard() {
    try (var shard = shardWithWriteError(Runnable::run)) {
      assertFails(shard.freeze(folder.resolve("frozen"), new byte[0]));
      assertFails(shard.flush(new byte[0]));
    }
  }

  @Test
  void aFailedFlushHasTheOwnerReopenTheShard() {
    try (var shard = shardWithWriteError(Runnable::run)) {
      var failures = new ArrayList<StorageFailure>();
      shard.onDamage(failures::add);
      assertFails(shard.flush(new byte[0]));
      assertThat(failures).hasSize(1);
    }
  }

  @Test
  void tasksThatAreQueuedBehindTheFailedFlushFailToo() {
    var queue = new ArrayDeque<Runnable>();
    try (var shard = shardWithWriteError(queue::add)) {
      var first = shard.flush(new byte[0]);
      var second = shard.flush(new byte[0]);
      var snapshot = shard.freeze(folder.resolve("frozen"), new byte[0]);

      while (!queue.isEmpty()) {
        queue.remove().run();
      }

      assertFails(first);
      assertFails(second);
      assertFails(snapshot);
      assertThat(shard.flushedOperation()).isZero();
    }
  }
}
