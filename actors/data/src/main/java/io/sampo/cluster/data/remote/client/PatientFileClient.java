package io.sampo.cluster.data.remote.client;

import io.sampo.cluster.data.routing.replica.SilentPeerException;
import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.engine.ImageSource.Chunk;
import io.sampo.storage.model.PeerId;
import io.sampo.transfer.files.FileTransferProgress;
import io.sampo.transfer.files.ReplicaFileClient;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Repeats a request for files if its silent peer returns within the timeout. Backups and snapshots
 * use it, because unlike transfers they are not retried. A refused connection still fails at once.
 *
 * @param activePeers returns the peers that have an Active replica of a shard
 */
public record PatientFileClient(
    ReplicaFileClient files,
    Function<ReplicaId, List<PeerId>> activePeers,
    Predicate<PeerId> isHeard,
    Scheduler scheduler)
    implements ReplicaFileClient {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /** Waits only while no other replica is reachable, since the caller would try that one next. */
  @Override
  public CompletionStage<byte[]> freeze(
      PeerId peer, ReplicaId replica, long transfer, Duration limit) {
    var inTime = inTime(limit);
    return retry(
        peer,
        () -> files.freeze(peer, replica, transfer, limit),
        () -> inTime.getAsBoolean() && isLastReplica(peer, replica));
  }

  @Override
  public CompletionStage<ByteBuffer> read(
      PeerId peer, long transfer, Chunk chunk, ByteBuffer place, Duration limit) {
    return retry(peer, () -> files.read(peer, transfer, chunk, place, limit), inTime(limit));
  }

  @Override
  public CompletionStage<Void> release(
      PeerId peer, ReplicaId replica, long transfer, Duration limit) {
    return files.release(peer, replica, transfer, limit);
  }

  @Override
  public CompletionStage<Optional<FileTransferProgress>> progress(
      PeerId peer, ReplicaId replica, Duration limit) {
    return files.progress(peer, replica, limit);
  }

  private boolean isLastReplica(PeerId peer, ReplicaId replica) {
    return activePeers.apply(replica).stream().filter(isHeard).allMatch(peer::equals);
  }

  private BooleanSupplier inTime(Duration limit) {
    long deadlineNanos = scheduler.nanoTime() + limit.toNanos();
    return () -> scheduler.nanoTime() - deadlineNanos < 0;
  }

  private <T> CompletionStage<T> retry(
      PeerId peer, Supplier<CompletionStage<T>> request, BooleanSupplier mayWait) {
    return request
        .get()
        .exceptionallyCompose(failure ->
            Futures.cause(failure) instanceof SilentPeerException
                ? awaitHeartbeat(peer, mayWait, failure)
                    .thenCompose(_ -> retry(peer, request, mayWait))
                : CompletableFuture.failedStage(failure));
  }

  /** Nothing is sent meanwhile, because a paused peer would find every attempt when it resumes. */
  private CompletionStage<Void> awaitHeartbeat(
      PeerId peer, BooleanSupplier mayWait, Throwable failure) {
    if (!mayWait.getAsBoolean()) {
      return CompletableFuture.failedStage(failure);
    }
    return scheduler
        .pause(POLL_INTERVAL)
        .thenCompose(_ ->
            isHeard.test(peer)
                ? CompletableFuture.completedStage(null)
                : awaitHeartbeat(peer, mayWait, failure));
  }
}
