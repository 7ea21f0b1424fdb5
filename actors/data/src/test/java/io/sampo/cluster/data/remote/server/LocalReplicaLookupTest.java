package io.sampo.cluster.data.remote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.runtime.Scheduler;
import io.sampo.shard.hosting.RegistryFixture;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class LocalReplicaLookupTest {
  private final Queue<Runnable> polls = new ArrayDeque<>();
  private long nowNanos;

  private final Scheduler scheduler =
      new Scheduler() {
        @Override
        public long nanoTime() {
          return nowNanos;
        }

        @Override
        public void later(Duration delay, Executor executor, Runnable task) {
          nowNanos += delay.toNanos();
          polls.add(task);
        }

        @Override
        public <T> CompletableFuture<T> within(Duration limit, CompletableFuture<T> future) {
          return future;
        }

        @Override
        public void execute(Runnable task) {
          polls.add(task);
        }
      };

  @Test
  void failsForANewReplicaThatNeverOpens() {
    var lookup = new LocalReplicaLookup(RegistryFixture.empty(), scheduler, scheduler);

    var opened = lookup.requireOpened(new ReplicaId(new UUID(1, 1), new ShardId(2)));

    assertThat(opened).isNotDone();
    while (!polls.isEmpty()) {
      polls.remove().run();
    }
    assertThat(opened).isCompletedExceptionally();
  }
}
