package io.sampo.transfer.files;

import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.replication.KeyedQueue;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import io.sampo.storage.segment.IncomingShard;
import io.sampo.storage.segment.IncomingShard.Piece;
import java.nio.ByteBuffer;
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
import org.jspecify.annotations.Nullable;

/**
 * Replaces the files of a local replica with those of a remote one, including all indexes. Missing
 * files are downloaded in chunks and verified by checksum, in steps of a few seconds. Downloaded
 * data survives a failed step and a restart. Thread-safe.
 */
public final class FileCopy {
  /** Name of the download directory inside the replica's directory. */
  private static final String INCOMING = "incoming";

  private static final Duration LONGEST_STEP = Duration.ofSeconds(10);

  private static final Duration LONGEST_FREEZE = Duration.ofSeconds(30);

  private static final Duration GIVING_WAY = Duration.ofMillis(50);

  private final FileClient line;
  private final LocalFiles files;
  private final Throttle throttle;
  private final LongSupplier nanoTime;
  private final Executor executor;
  private final Map<ReplicaId, Progress> progress = new ConcurrentHashMap<>();
  private final Map<ReplicaId, Told> told = new ConcurrentHashMap<>();
  private final KeyedQueue<ReplicaId> turns = new KeyedQueue<>();

  /** The progress that is reported for a transfer. */
  private record Told(long transfer, FileProgress progress) {}

  /** The phase of a running copy: downloading or installing. */
  private sealed interface Progress {
    long transfer();
  }

  private record Coming(long transfer, IncomingShard shard) implements Progress {}

  private record Adopting(long transfer, CompletableFuture<Void> adopted) implements Progress {}

  /**
   * Creates the service.
   *
   * @param executor runs tasks that block on other peers and on the disk
   */
  public FileCopy(
      FileClient line,
      LocalFiles files,
      Throttle throttle,
      LongSupplier nanoTime,
      Executor executor) {
    this.line = line;
    this.files = files;
    this.throttle = throttle;
    this.nanoTime = nanoTime;
    this.executor = executor;
  }

  /**
   * Copies files from {@code source} for a few seconds.
   *
   * @param transfer the transfer's id, equal in all steps
   * @return true once the replica has opened with the copied files
   */
  public CompletionStage<Boolean> from(PeerId source, ReplicaId id, long transfer) {
    return turns.take(
        id,
        () ->
            CompletableFuture.supplyAsync(() -> new Step(source, id, transfer).run(), executor)
                .whenComplete(
                    (_, failure) -> {
                      if (failure != null) {
                        var why = failure.getCause() == null ? failure : failure.getCause();
                        tell(id, transfer, said -> said.failed(why));
                      }
                    }));
  }

  /** Returns the progress of the copy to a replica, or empty if none is running. */
  public Optional<FileProgress> progress(ReplicaId id) {
    return Optional.ofNullable(told.get(id)).map(Told::progress);
  }

  private void tell(ReplicaId id, long transfer, UnaryOperator<FileProgress> change) {
    told.compute(
        id,
        (_, before) -> {
          var said =
              before == null || before.transfer() != transfer
                  ? FileProgress.NONE
                  : before.progress();
          return new Told(transfer, change.apply(said));
        });
  }

  /** Deletes the downloads of replicas that were removed or have become active. */
  public void tidy() {
    told.keySet().forEach(this::tidy);
  }

  /** Deletes the download of one replica if it is obsolete, even one from before a restart. */
  public void tidy(ReplicaId id) {
    if (isOver(id)) {
      turns.take(id, () -> CompletableFuture.runAsync(() -> remove(id), executor));
    }
  }

  /** Returns true if the replica was removed or has become active. */
  private boolean isOver(ReplicaId id) {
    return files.folder(id).isEmpty() || files.isComplete(id);
  }

  private void remove(ReplicaId id) {
    if (isOver(id)) {
      told.remove(id);
      if (progress.remove(id) instanceof Coming(_, var shard)) {
        shard.close();
      }
      files.folder(id).ifPresent(folder -> LocalDisk.INSTANCE.delete(folder.resolve(INCOMING)));
    }
  }

  private final class Step {
    private final PeerId source;
    private final ReplicaId id;
    private final long transfer;
    private final long untilNanos = nanoTime.getAsLong() + LONGEST_STEP.toNanos();

    Step(PeerId source, ReplicaId id, long transfer) {
      this.source = source;
      this.id = id;
      this.transfer = transfer;
    }

    boolean run() {
      if (!files.isFilled(id)) {
        // A stale request: the transfer has passed this stage, possibly under a new coordinator.
        throw new RefusedException(
            new Refusal.Precondition(
                "the replica of shard " + id.shard() + " is not the target of a file copy"));
      }
      var now = progress.get(id);
      if (now == null || now.transfer() != transfer) {
        now = begin(now);
      }
      return switch (now) {
        case Coming(_, var shard) ->
            throttle.during(transfer, () -> receive(shard)) && isAdopted(adopt(shard));
        case Adopting adopting -> isAdopted(adopting);
      };
    }

    private Path folder() {
      return files
          .folder(id)
          .orElseThrow(
              () ->
                  new RefusedException(
                      new Refusal.Precondition("no local replica of shard " + id.shard())));
    }

    private Path incoming() {
      return folder().resolve(INCOMING);
    }

    private Progress begin(@Nullable Progress before) {
      if (before instanceof Coming(_, var shard)) {
        shard.close();
      }
      progress.remove(id);
      var manifest = join(line.freeze(source, id, transfer, LONGEST_FREEZE));
      var shard = IncomingShard.open(incoming(), manifest, folder());
      var begun = new Coming(transfer, shard);
      progress.put(id, begun);
      requireSpace(shard.lackingBytes());
      tell(begun.shard());
      return begun;
    }

    /**
     * Rejects a download that does not fit, because a full disk would stop the WALs of all
     * replicas.
     */
    private void requireSpace(long bytes) {
      long free = Math.max(0, files.freeBytes() - promisedToOthers());
      if (bytes > free) {
        progress.remove(id);
        throw new RefusedException(
            new Refusal.InsufficientStorage(
                "shard %s takes %d bytes more, and %d are free"
                    .formatted(id.shard(), bytes, free)));
      }
    }

    /** Returns the bytes that the running downloads of other replicas still need. */
    private long promisedToOthers() {
      long bytes = 0;
      for (var other : progress.entrySet()) {
        if (!other.getKey().equals(id)
            && files.isFilled(other.getKey())
            && other.getValue() instanceof Coming(_, var shard)) {
          bytes += shard.lackingBytes();
        }
      }
      return bytes;
    }

    private void tell(IncomingShard shard) {
      FileCopy.this.tell(id, transfer, said -> said.at(shard.hereBytes(), shard.totalBytes()));
    }

    /** Downloads chunks until the step's deadline, and returns true if the download is complete. */
    private boolean receive(IncomingShard shard) {
      var pieces = shard.pieces();
      var window = new PieceWindow(new RemoteFiles(line, throttle), source, transfer);
      while (true) {
        while (window.isEmpty()
            && pieces.hasNext()
            && throttle.isTakenAhead(transfer)
            && !isLate()) {
          LockSupport.parkNanos(GIVING_WAY.toNanos());
        }
        if (!isLate()) {
          window.fill(pieces);
        }
        if (window.isEmpty()) {
          return !pieces.hasNext();
        }
        if (!window.take((piece, content) -> add(shard, piece, content))) {
          progress.remove(id);
          shard.close();
          throw new RefusedException(
              new Refusal.ShardUnavailable("peer " + source + " has released the frozen files"));
        }
        tell(shard);
      }
    }

    private boolean isLate() {
      return nanoTime.getAsLong() - untilNanos >= 0;
    }

    private void add(IncomingShard shard, Piece piece, ByteBuffer content) {
      try {
        shard.add(piece, content);
      } catch (StorageException e) {
        if (!(e.failure() instanceof StorageFailure.Corrupt)) {
          progress.remove(id);
          shard.close();
        }
        throw e;
      }
    }

    private Adopting adopt(IncomingShard shard) {
      progress.remove(id); // a failed installation restarts the copy
      // Validation reads the whole shard, which may take longer than a step.
      var adopted =
          CompletableFuture.runAsync(shard::finish, executor)
              .thenCompose(_ -> files.adopt(id, incoming(), () -> files.isFilled(id)));
      var adopting = new Adopting(transfer, adopted);
      progress.put(id, adopting);
      return adopting;
    }

    private boolean isAdopted(Adopting adopting) {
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

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
