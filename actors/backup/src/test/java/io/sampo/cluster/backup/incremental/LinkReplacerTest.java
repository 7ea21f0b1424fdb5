package io.sampo.cluster.backup.incremental;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.backup.store.FolderSnapshotStore;
import io.sampo.cluster.backup.store.TemporaryFiles;
import io.sampo.runtime.Scheduler;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.PeerId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LinkReplacerTest {
  private final List<Executor> repeatedOn = new ArrayList<>();

  /** A repetition on the scheduler's own threads would outlive the node, and fail there. */
  @Test
  void aFailedRunIsRepeatedOnlyOnTheNodesExecutor(@TempDir Path folder) {
    var temporary = new TemporaryFiles(folder, new PeerId(1), folder, () -> new UUID(0, 1));
    var links =
        new LinkReplacer(
            new BackupRepository(
                FolderSnapshotStore.open(folder), temporary, MemoryBudget.unlimited()));
    Executor tasks = Runnable::run;

    links.run(_ -> {}, new RecordingScheduler(), tasks);
    assertThat(repeatedOn).isEmpty();

    links.run(
        _ -> {
          throw new IllegalStateException("broken");
        },
        new RecordingScheduler(),
        tasks);
    assertThat(repeatedOn).containsExactly(tasks);
  }

  private final class RecordingScheduler implements Scheduler {
    @Override
    public long nanoTime() {
      return 0;
    }

    @Override
    public void execute(Runnable task) {
      repeatedOn.add(this);
    }

    @Override
    public void later(Duration delay, Executor executor, Runnable task) {
      repeatedOn.add(executor);
    }

    @Override
    public <T> CompletableFuture<T> within(Duration limit, CompletableFuture<T> future) {
      return future;
    }
  }
}
