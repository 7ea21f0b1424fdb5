package io.sampo.shard.actor;

import io.sampo.shard.core.ShardTime;
import io.sampo.shard.model.Replica;
import io.sampo.storage.shard.FrozenFiles;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules the flushes of one replica's engine, one at a time. Each flush stores the replica's FSM
 * state and allows the WAL to be truncated. Confined to the replica's actor.
 */
final class FlushCycle {
  private static final Logger LOG = LoggerFactory.getLogger(FlushCycle.class);

  /** The result of a flush. */
  sealed interface Outcome {
    /**
     * All operations up to {@code operation} are durable.
     *
     * @param state the FSM state stored with the flush
     */
    record Flushed(Replica state, long operation) implements Outcome {}

    /** The flush failed, so the WAL cannot be truncated. */
    record Failed(Throwable why) implements Outcome {}
  }

  private final LocalReplica replica;
  private final ReplicaSettings settings;
  private final ApplyWorker worker;
  private final Consumer<Outcome> onOutcome;
  private final ShardTime shardTime = new ShardTime();
  private boolean flushing;
  private long bytesSinceFlush;

  /** The FSM state stored with the last flush. */
  private Replica flushed;

  /**
   * Starts from the FSM state that the engine has stored.
   *
   * @param onOutcome called on the thread on which the engine completes a flush
   */
  FlushCycle(LocalReplica replica, ReplicaSettings settings, Consumer<Outcome> onOutcome) {
    this.replica = replica;
    this.settings = settings;
    this.worker = replica.worker();
    this.onOutcome = onOutcome;
    this.flushed = ReplicaBytes.read(replica.engine().replicaState());
  }

  /**
   * Resets the cycle when the actor starts or restarts, ignoring any flush of its previous
   * incarnation.
   */
  void begin() {
    flushing = false;
  }

  /**
   * Returns the newer of this state and the last flushed one. After a failed write the actor
   * restarts from its initial state, but the WAL may have been truncated since; the flushed state
   * is the one that precedes the remaining events.
   */
  Replica newest(Replica state) {
    return state.lastOperation() < flushed.lastOperation() ? flushed : state;
  }

  /** Counts logged bytes, and returns true if a flush is due now. */
  boolean logged(long bytes) {
    bytesSinceFlush += bytes;
    return bytesSinceFlush > settings.flushAfterBytes();
  }

  /**
   * Starts a flush, unless one is running or nothing has changed.
   *
   * <p>When the worker reaches the flush, the engine has applied exactly the events of this state.
   * The WAL can therefore be truncated up to the state's last event, even if that event is not an
   * engine operation.
   */
  void flush(Replica state) {
    if (flushing || state.lastOperation() == flushed.lastOperation()) {
      return;
    }
    flushing = true;
    bytesSinceFlush = 0;
    replica
        .engine()
        .forgetDeletions(settings.deletions().forgettable(replica.id(), tombstoneMillis(state)));
    flushBehind(
        state,
        flush ->
            flush.whenComplete(
                (operation, failure) ->
                    onOutcome.accept(
                        failure == null
                            ? new Outcome.Flushed(state, operation)
                            : new Outcome.Failed(failure))));
  }

  private long tombstoneMillis(Replica state) {
    boolean wasShifted = shardTime.isShifted();
    long millis = shardTime.forTombstones(state.latestHlt(), settings.time().millis());
    if (shardTime.isShifted() && !wasShifted) {
      LOG.warn(
          "{} holds timestamps from the future: a clock was far ahead, or is far behind now. New"
              + " writes are ordered after them, and by the current time among themselves",
          worker.folder());
    }
    return millis;
  }

  /** Handles the end of a flush. After a successful one, truncates the WAL. */
  void ended(Outcome outcome) {
    flushing = false;
    switch (outcome) {
      case Outcome.Flushed(var state, long operation) -> {
        flushed = newest(state);
        settings.truncation().truncate(replica.id().persistenceId(), operation);
      }
      case Outcome.Failed _ -> {}
    }
  }

  /** Runs the final flush before shutdown. {@code done} runs even if it fails. */
  void flushLast(Replica state, Runnable done) {
    flushBehind(state, flush -> flush.whenComplete((_, _) -> done.run()));
  }

  /** Freezes the engine's files at this state, and stores the state with them. */
  CompletionStage<FrozenFiles> freeze(Replica state, Path folder) {
    var bytes = ReplicaBytes.write(state);
    var frozen = new CompletableFuture<CompletionStage<FrozenFiles>>();
    worker.afterwards(() -> frozen.complete(replica.engine().freeze(folder, bytes)));
    return frozen.thenCompose(stage -> stage);
  }

  /** Flushes after the worker has applied all previously queued operations. */
  private void flushBehind(Replica state, Consumer<CompletionStage<Long>> then) {
    var bytes = ReplicaBytes.write(state);
    worker.afterwards(() -> then.accept(replica.engine().flush(bytes)));
  }
}
