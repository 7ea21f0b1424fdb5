package io.sampo.cluster.data.remote.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.data.routing.replica.SilentPeerException;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.engine.ImageSource.Chunk;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.files.FileTransferProgress;
import io.sampo.transfer.files.ReplicaFileClient;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class PatientFileClientTest {
  private static final PeerId HOLDER = new PeerId(1);
  private static final PeerId OTHER = new PeerId(2);
  private static final ReplicaId SHARD = new ReplicaId(new UUID(1, 2), new ShardId(0));
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final Set<PeerId> alive = new HashSet<>();
  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final PatientFileClient client =
      new PatientFileClient(new Files(), _ -> List.of(HOLDER, OTHER), alive::contains, scheduler);
  private RejectedException failure = new SilentPeerException(new Rejection.Internal("silent"));
  private int requests;

  @Test
  void waitsForTheLastReplicaWithoutSendingMore() {
    var frozen = freeze();
    scheduler.runUntil(Duration.ofSeconds(20));
    assertThat(frozen).isNotDone();

    alive.add(HOLDER);
    scheduler.runUntil(LIMIT);

    assertThat(frozen).isCompleted();
    assertThat(requests).isEqualTo(2);
  }

  @Test
  void failsAtOnceIfAnotherReplicaIsReachable() {
    alive.add(OTHER);

    assertThat(freeze()).isCompletedExceptionally();
  }

  @Test
  void failsAtOnceIfTheConnectionIsRefused() {
    failure = new RejectedException(new Rejection.Internal("connection refused"));

    assertThat(freeze()).isCompletedExceptionally();
  }

  @Test
  void failsAfterTheTimeout() {
    var frozen = freeze();

    scheduler.runUntil(LIMIT);

    assertThat(frozen).isCompletedExceptionally();
  }

  @Test
  void aDownloadWaitsBecauseOtherReplicasHaveOtherFiles() {
    alive.add(OTHER);
    var chunk = new Chunk("file", 0, 1);
    var read = client.read(HOLDER, 1, chunk, ByteBuffer.allocate(1), LIMIT);

    alive.add(HOLDER);
    scheduler.runUntil(LIMIT);

    assertThat(read).isCompleted();
  }

  private CompletionStage<byte[]> freeze() {
    return client.freeze(HOLDER, SHARD, 1, LIMIT);
  }

  /** Responds for the peers that are alive. */
  private final class Files implements ReplicaFileClient {
    @Override
    public CompletionStage<byte[]> freeze(
        PeerId peer, ReplicaId replica, long transfer, Duration limit) {
      return respond(peer, new byte[0]);
    }

    @Override
    public CompletionStage<ByteBuffer> read(
        PeerId peer, long transfer, Chunk chunk, ByteBuffer place, Duration limit) {
      return respond(peer, place);
    }

    @Override
    public CompletionStage<Void> release(
        PeerId peer, ReplicaId replica, long transfer, Duration limit) {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Optional<FileTransferProgress>> progress(
        PeerId peer, ReplicaId replica, Duration limit) {
      throw new UnsupportedOperationException();
    }

    private <T> CompletionStage<T> respond(PeerId peer, T response) {
      requests++;
      return alive.contains(peer)
          ? CompletableFuture.completedFuture(response)
          : CompletableFuture.failedFuture(failure);
    }
  }

  /** Virtual time for one chain of delays. */
  private static final class VirtualScheduler implements Scheduler {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private long nanos;

    void runUntil(Duration time) {
      while (nanos < time.toNanos() && !tasks.isEmpty()) {
        tasks.remove().run();
      }
    }

    @Override
    public long nanoTime() {
      return nanos;
    }

    @Override
    public void later(Duration delay, Executor executor, Runnable task) {
      tasks.add(() -> {
        nanos += delay.toNanos();
        task.run();
      });
    }

    @Override
    public <T> CompletableFuture<T> within(Duration limit, CompletableFuture<T> future) {
      return future;
    }

    @Override
    public void execute(Runnable task) {
      later(Duration.ZERO, this, task);
    }
  }
}
