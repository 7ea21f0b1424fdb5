package io.sampo.transfer.files;

import io.sampo.runtime.Futures;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.replication.PerKeyTaskQueue;
import io.sampo.storage.engine.ShardImage;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * Replaces the files of a local replica with those of a remote one, including all indexes. Missing
 * files are downloaded in chunks and verified by checksum, in resumable steps of about 10 seconds.
 * Downloaded data survives a failed step and a restart. Thread-safe.
 */
public final class ReplicaFileCopier {
  /** Name of the download directory inside the replica's directory. */
  private static final String INCOMING = "incoming";

  private static final Duration STEP_DURATION = Duration.ofSeconds(10);

  private static final Duration FREEZE_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration YIELD_DELAY = Duration.ofMillis(50);

  private final ReplicaFileClient client;
  private final LocalReplicaFileStore files;
  private final TransferRateLimiter throttle;
  private final LongSupplier nanoTime;
  private final Executor executor;
  private final Map<ReplicaId, Progress> progress = new ConcurrentHashMap<>();
  private final Map<ReplicaId, ReportedProgress> reported = new ConcurrentHashMap<>();
  private final PerKeyTaskQueue<ReplicaId> taskQueue = new PerKeyTaskQueue<>();

  private record ReportedProgress(long transfer, FileTransferProgress progress) {}

  /** The phase of a running copy: downloading or installing. */
  private sealed interface Progress {
    long transfer();
  }

  private record Downloading(long transfer, ShardImage shard) implements Progress {}

  private record Installing(long transfer, CompletableFuture<Void> adopted) implements Progress {}

  /** Creates the service; {@code executor} runs tasks that block on other peers and the disk. */
  public ReplicaFileCopier(
      ReplicaFileClient client,
      LocalReplicaFileStore files,
      TransferRateLimiter throttle,
      LongSupplier nanoTime,
      Executor executor) {
    this.client = client;
    this.files = files;
    this.throttle = throttle;
    this.nanoTime = nanoTime;
    this.executor = executor;
  }

  /**
   * Continues downloading the replica's files from {@code source} for about 10 seconds.
   *
   * @param transfer the transfer's id; a call with the same id resumes the download
   * @return true once the replica has opened with the copied files; false if it needs another call
   */
  public CompletionStage<Boolean> from(PeerId source, ReplicaId id, long transfer) {
    return taskQueue.take(
        id,
        () ->
            CompletableFuture.supplyAsync(() -> new Step(source, id, transfer).run(), executor)
                .exceptionallyCompose(failure -> CompletableFuture.failedStage(explain(failure)))
                .whenComplete((_, failure) -> {
                  if (failure != null) {
                    report(id, transfer, said -> said.failed(Futures.cause(failure)));
                  }
                }));
  }

  /**
   * A damaged or superseded replica is deleted with its downloads, even while a step runs. That is
   * no fault of the disk, and the next step starts over.
   */
  private static Throwable explain(Throwable failure) {
    return Futures.cause(failure) instanceof StorageException e
            && e.getCause() instanceof NoSuchFileException missing
        ? RejectedException.shardUnavailable(
            "the replica was recreated during the download, without " + missing.getFile())
        : failure;
  }

  /** Returns the progress of the copy to a replica, or empty if none is running. */
  public Optional<FileTransferProgress> progress(ReplicaId id) {
    return Optional.ofNullable(reported.get(id))
        .map(ReportedProgress::progress)
        .map(last -> progress.get(id) instanceof Downloading(_, var shard) ? last.at(shard) : last);
  }

  private void report(ReplicaId id, long transfer, UnaryOperator<FileTransferProgress> change) {
    reported.compute(
        id,
        (_, before) -> {
          var said =
              before == null || before.transfer() != transfer
                  ? FileTransferProgress.NONE
                  : before.progress();
          return new ReportedProgress(transfer, change.apply(said));
        });
  }

  /** Deletes the downloads of replicas that were removed or have become active. */
  public void deleteObsoleteDownloads() {
    reported.keySet().forEach(this::deleteObsoleteDownloads);
  }

  /** Deletes the files downloaded for a replica if it was removed or has become active. */
  public void deleteObsoleteDownloads(ReplicaId id) {
    if (isOver(id)) {
      taskQueue.take(id, () -> CompletableFuture.runAsync(() -> remove(id), executor));
    }
  }

  private boolean isOver(ReplicaId id) {
    return files.folder(id).isEmpty() || files.isComplete(id);
  }

  private void remove(ReplicaId id) {
    if (isOver(id)) {
      reported.remove(id);
      discard(id);
      files.folder(id).ifPresent(folder -> LocalDisk.INSTANCE.delete(folder.resolve(INCOMING)));
    }
  }

  /** Makes the next step start with a new manifest. Downloaded data stays on disk. */
  private void discard(ReplicaId id) {
    if (progress.remove(id) instanceof Downloading(_, var shard)) {
      shard.close();
    }
  }

  private final class Step {
    private final PeerId source;
    private final ReplicaId id;
    private final long transfer;
    private final long untilNanos = nanoTime.getAsLong() + STEP_DURATION.toNanos();

    Step(PeerId source, ReplicaId id, long transfer) {
      this.source = source;
      this.id = id;
      this.transfer = transfer;
    }

    boolean run() {
      if (!files.isTransferTarget(id)) {
        // A stale request: the transfer has passed this stage, possibly under a new coordinator.
        throw RejectedException.precondition(
            "the replica of shard " + id.shard() + " is not the target of a file copy");
      }
      var now = progress.get(id);
      if (now == null || now.transfer() != transfer) {
        now = begin();
      }
      return switch (now) {
        case Downloading(_, var shard) ->
            throttle.during(transfer, () -> receive(shard)) && isAdopted(adopt(shard));
        case Installing adopting -> isAdopted(adopting);
      };
    }

    private Path folder() {
      return files
          .folder(id)
          .orElseThrow(
              () -> new RejectedException(Rejection.Precondition.noLocalReplica(id.shard())));
    }

    private Path incoming() {
      return folder().resolve(INCOMING);
    }

    private Progress begin() {
      discard(id);
      var manifest = Futures.join(client.freeze(source, id, transfer, FREEZE_TIMEOUT));
      var shard = ShardImage.open(incoming(), manifest);
      shard.fetchFrom(folder());
      var begun = new Downloading(transfer, shard);
      progress.put(id, begun);
      requireSpace(shard.missingBytes());
      tell(shard);
      return begun;
    }

    /**
     * Rejects a download that exceeds the free disk space. A full disk would stop WAL writes for
     * every replica on this peer.
     */
    private void requireSpace(long bytes) {
      long free = Math.max(0, files.freeBytes() - reservedByOthers());
      if (bytes > free) {
        discard(id);
        throw RejectedException.insufficientStorage(
            "shard %s takes %d bytes more, and %d are free".formatted(id.shard(), bytes, free));
      }
    }

    /** Returns the bytes that the running downloads of other replicas still need. */
    private long reservedByOthers() {
      long bytes = 0;
      for (var other : progress.entrySet()) {
        if (!other.getKey().equals(id)
            && files.isTransferTarget(other.getKey())
            && other.getValue() instanceof Downloading(_, var shard)) {
          bytes += shard.missingBytes();
        }
      }
      return bytes;
    }

    private void tell(ShardImage shard) {
      report(id, transfer, said -> said.at(shard));
    }

    /** Downloads chunks until the step's deadline, and returns true if the download is complete. */
    private boolean receive(ShardImage shard) {
      try {
        return shard.fetchFrom(
            new PeerImageSource(
                client, throttle, source, transfer, this::yieldToOlder, this::isLate));
      } catch (StorageException | RejectedException e) {
        if (!(e instanceof StorageException failed && failed.isCorrupt())) {
          discard(id);
        }
        throw e;
      } finally {
        tell(shard);
      }
    }

    private void yieldToOlder() {
      while (throttle.mustYield(transfer) && !isLate()) {
        LockSupport.parkNanos(YIELD_DELAY.toNanos());
      }
    }

    private boolean isLate() {
      return nanoTime.getAsLong() - untilNanos >= 0;
    }

    private Installing adopt(ShardImage shard) {
      progress.remove(id); // a failed installation restarts the copy
      // Validate asynchronously: reading the whole shard may exceed the time limit of one step.
      var adopted =
          CompletableFuture.runAsync(shard::finish, executor)
              .thenCompose(_ -> files.adopt(id, incoming(), () -> files.isTransferTarget(id)));
      var adopting = new Installing(transfer, adopted);
      progress.put(id, adopting);
      return adopting;
    }

    private boolean isAdopted(Installing adopting) {
      long leftNanos = Math.max(0, untilNanos - nanoTime.getAsLong());
      try {
        adopting.adopted().get(leftNanos, TimeUnit.NANOSECONDS);
      } catch (TimeoutException _) {
        return false;
      } catch (ExecutionException e) {
        progress.remove(id);
        throw new CompletionException(e.getCause());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new CompletionException(e);
      }
      progress.remove(id);
      LocalDisk.INSTANCE.delete(incoming());
      return true;
    }
  }
}
