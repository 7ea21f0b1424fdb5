package io.sampo.shard.actor;

import io.sampo.shard.codec.ReplicaStateCodec;
import io.sampo.shard.core.HlcPhysicalClock;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.wal.WalApplyWorker;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules the flushes of one replica's engine, one at a time. Each flush stores the replica's FSM
 * state and allows the WAL to be truncated. Confined to the replica's actor.
 */
final class FlushScheduler {
  private static final Logger LOG = LoggerFactory.getLogger(FlushScheduler.class);

  /** A smaller WAL is not worth an early flush. */
  private static final long MIN_EARLY_FLUSH_BYTES = 1 << 20;

  sealed interface Outcome {
    /**
     * The flush succeeded. The replica's state and all operations up to sequence number {@code
     * operation} are on disk.
     */
    record Flushed(ReplicaFsmState state, long operation) implements Outcome {}

    /** The flush failed, so the WAL cannot be truncated. */
    record Failed(Throwable cause) implements Outcome {}
  }

  private final LocalReplica replica;
  private final ReplicaSettings settings;
  private final WalApplyWorker worker;
  private final Consumer<Outcome> onOutcome;
  private final HlcPhysicalClock shardTime = new HlcPhysicalClock();
  private final List<CompletableFuture<ReplicaFsmState>> waiting = new ArrayList<>();
  private boolean flushing;
  private long bytesSinceFlush;

  private ReplicaFsmState flushed;

  /**
   * Creates a scheduler, starting from the replica state that was saved with the engine's last
   * flush.
   *
   * @param onOutcome called on the thread on which the engine completes a flush
   */
  FlushScheduler(LocalReplica replica, ReplicaSettings settings, Consumer<Outcome> onOutcome) {
    this.replica = replica;
    this.settings = settings;
    this.worker = replica.worker();
    this.onOutcome = onOutcome;
    this.flushed = ReplicaStateCodec.read(replica.engine().replicaState());
  }

  /** Clears the in-progress flag after an actor restart, so that a new flush can start. */
  void begin() {
    flushing = false;
  }

  /**
   * Returns the newer of {@code state} and the state stored with the last flush. After a failed
   * write the actor restarts from its initial state, but the WAL may have been truncated since.
   */
  ReplicaFsmState newest(ReplicaFsmState state) {
    return state.lastOperation() < flushed.lastOperation() ? flushed : state;
  }

  /**
   * Adds to the count of unflushed WAL bytes, and returns true if the count is large enough to
   * trigger a flush.
   */
  boolean logged(long bytes) {
    bytesSinceFlush += bytes;
    return bytesSinceFlush > settings.flushAfterBytes();
  }

  /**
   * Returns true if the unflushed WAL takes much of the disk space that is left. An early flush
   * frees it, so that a disk is full by its data, and the replicas of a shard fill together.
   */
  boolean crowdsDisk(long roomBytes) {
    return bytesSinceFlush > Math.max(MIN_EARLY_FLUSH_BYTES, roomBytes / 4);
  }

  /**
   * Queues a flush behind the pending operations, unless one is running or nothing has changed.
   *
   * <p>The flushed segments then match {@code state} exactly, so the WAL can be truncated up to the
   * state's last event.
   */
  void flush(ReplicaFsmState state) {
    if (!flushing && state.lastOperation() != flushed.lastOperation()) {
      start(state);
    }
  }

  /** Flushes, and completes {@code done} with the state on disk once no flush is running. */
  void flush(ReplicaFsmState state, CompletableFuture<ReplicaFsmState> done) {
    flush(state);
    if (flushing) {
      waiting.add(done);
    } else {
      done.complete(flushed);
    }
  }

  /** Like {@link #flush(ReplicaFsmState, CompletableFuture)}, even if nothing has changed. */
  void purge(ReplicaFsmState state, CompletableFuture<ReplicaFsmState> done) {
    if (!flushing) {
      start(state);
    }
    waiting.add(done);
  }

  private void start(ReplicaFsmState state) {
    flushing = true;
    bytesSinceFlush = 0;
    long purgeBelow = settings.deletions().purgeBefore(replica.id(), tombstoneMillis(state));
    flushAfterPending(
        state,
        () -> replica.engine().purgeTombstones(purgeBelow),
        flush ->
            flush.whenComplete((operation, failure) ->
                onOutcome.accept(
                    failure == null
                        ? new Outcome.Flushed(state, operation)
                        : new Outcome.Failed(failure))));
  }

  private long tombstoneMillis(ReplicaFsmState state) {
    long millis = shardTime.forTombstones(state.latestHlt(), settings.time().millis());
    boolean wasShifted = replica.clock().getAndSetShifted(shardTime.isShifted());
    if (shardTime.isShifted() && !wasShifted) {
      LOG.warn(
          "{} holds timestamps from the future: a clock was far ahead, or is far behind now. New"
              + " writes are ordered after them, and by the current time among themselves",
          worker.folder());
    }
    return millis;
  }

  /** Allows the next flush to start and, if this one succeeded, truncates the WAL. */
  void ended(Outcome outcome) {
    flushing = false;
    switch (outcome) {
      case Outcome.Flushed(var state, long operation) -> {
        flushed = newest(state);
        settings.truncation().truncate(replica.id().persistenceId(), operation);
      }
      case Outcome.Failed(var cause) ->
          LOG.warn("{}: flush failed, the WAL is kept: {}", worker.folder(), cause.getMessage());
    }
    waiting.forEach(done -> done.complete(flushed));
    waiting.clear();
  }

  /** Runs the final flush before shutdown. {@code done} runs even if it fails. */
  void flushBeforeShutdown(ReplicaFsmState state, Runnable done) {
    flushAfterPending(state, () -> {}, flush -> flush.whenComplete((_, _) -> done.run()));
  }

  /**
   * Takes a point-in-time copy of the engine's files, and stores it in {@code folder} together with
   * {@code state}.
   */
  CompletionStage<Path> freeze(ReplicaFsmState state, Path folder) {
    var bytes = ReplicaStateCodec.write(state);
    var frozen = new CompletableFuture<CompletionStage<Path>>();
    worker.runAfterPending(() -> frozen.complete(replica.engine().freeze(folder, bytes)));
    return frozen.thenCompose(stage -> stage);
  }

  /**
   * Flushes after the worker has applied all queued operations and has run {@code first}. The actor
   * must not run that itself: it would wait for the current operation, on a thread that all
   * replicas share.
   */
  private void flushAfterPending(
      ReplicaFsmState state, Runnable first, Consumer<CompletionStage<Long>> then) {
    var bytes = ReplicaStateCodec.write(state);
    worker.runAfterPending(() -> {
      try {
        first.run();
      } finally {
        then.accept(replica.engine().flush(bytes)); // fails if the engine has failed
      }
    });
  }
}
