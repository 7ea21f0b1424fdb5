package io.sampo.cluster.data.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.runtime.Scheduler;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.shard.WriteVisibilityWatermark;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class WriteVisibilityPollerTest {
  private static final PeerId A = new PeerId(1);
  private static final PeerId B = new PeerId(2);

  private final ManualScheduler scheduler = new ManualScheduler();
  private final List<PeerId> readers = new ArrayList<>(List.of(A, B));

  /** A peer without an entry does not respond. */
  private final Map<PeerId, WriteVisibilityWatermark> replicas =
      new HashMap<>(Map.of(A, WriteVisibilityWatermark.ALL));

  private static final class ManualScheduler implements Scheduler {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private long nanos;

    void pass(Duration time) {
      nanos += time.toNanos();
      tasks.remove().run();
    }

    @Override
    public long nanoTime() {
      return nanos;
    }

    @Override
    public void execute(Runnable task) {
      tasks.add(task);
    }

    @Override
    public void later(Duration delay, Executor executor, Runnable task) {
      tasks.add(task);
    }

    @Override
    public <T> CompletableFuture<T> within(Duration limit, CompletableFuture<T> future) {
      return future;
    }
  }

  private CompletableFuture<Boolean> start() {
    return new WriteVisibilityPoller(
            () -> readers,
            peer ->
                replicas.containsKey(peer)
                    ? CompletableFuture.completedStage(replicas.get(peer))
                    : CompletableFuture.failedStage(new IllegalStateException("no response")),
            scheduler,
            Duration.ofSeconds(10))
        .start()
        .toCompletableFuture();
  }

  @Test
  void waitsForEveryReplicaButNotForLaterWrites() {
    replicas.put(B, new WriteVisibilityWatermark(7, 3));
    var visible = start();
    replicas.put(B, new WriteVisibilityWatermark(9, 6));
    scheduler.pass(Duration.ofSeconds(1));
    assertThat(visible).isNotDone();

    replicas.put(B, new WriteVisibilityWatermark(12, 7));
    scheduler.pass(Duration.ofSeconds(1));

    assertThat(visible).isCompletedWithValue(true);
  }

  @Test
  void waitsUntilAPeerOfAnEarlierBuildDefersNothing() {
    replicas.put(B, new WriteVisibilityWatermark(Long.MAX_VALUE, 0));
    var visible = start();
    assertThat(visible).isNotDone();

    replicas.put(B, WriteVisibilityWatermark.ALL);
    scheduler.pass(Duration.ofSeconds(1));

    assertThat(visible).isCompletedWithValue(true);
  }

  @Test
  void aSilentReplicaIsWaitedForUntilItServesNoReads() {
    var visible = start();
    assertThat(visible).isNotDone();

    readers.remove(B);
    scheduler.pass(Duration.ofSeconds(1));

    assertThat(visible).isCompletedWithValue(true);
  }

  @Test
  void stopsPollingAtTheTimeout() {
    replicas.put(B, new WriteVisibilityWatermark(7, 3));
    var visible = start();

    scheduler.pass(Duration.ofSeconds(10));

    assertThat(visible).isCompletedWithValue(false);
    assertThat(scheduler.tasks).isEmpty();
  }
}
