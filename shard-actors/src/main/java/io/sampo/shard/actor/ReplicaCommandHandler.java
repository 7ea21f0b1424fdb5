package io.sampo.shard.actor;

import io.sampo.shard.actor.ShardReplica.Command;
import io.sampo.shard.codec.ReplicaStateCodec;
import io.sampo.shard.core.ReplicaStateMachine;
import io.sampo.shard.model.ReplicaCommand;
import io.sampo.shard.model.ReplicaCommandResult;
import io.sampo.shard.model.ReplicaEvent;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaEvent.RestartedEmpty;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.WriteTerms;
import io.sampo.shard.wal.PendingUpdate;
import io.sampo.shard.wal.UpdateQueue;
import io.sampo.shard.wal.WalApplyWorker;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateOperation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The command and event handlers of one replica, without Pekko. {@link ShardReplica} runs them on
 * Pekko Persistence, and the simulations on virtual time.
 *
 * <p>The caller handles one command at a time. It persists the events of the returned {@link Step},
 * passes each to {@link #evolve}, and runs the step's callback before the next command.
 *
 * <p>Updates arrive through {@link UpdateQueue} and {@link UpdateBatcher}, not through the mailbox:
 * while one {@link GroupCommitBatch} is persisted as a single write, new updates accumulate for the
 * next. Persisted operations go to the {@link WalApplyWorker}. The engine stores the replica state
 * with each flush ({@link FlushScheduler}) and the WAL is replayed from there, so no snapshot store
 * is needed.
 */
public final class ReplicaCommandHandler {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaCommandHandler.class);

  /** The effect that the replica's actor must carry out after a command. */
  sealed interface Step {
    Step NONE = new None();

    /** Continues with the next command. */
    record None() implements Step {}

    /** Persists the events in one write, and passes the state after them to the callback. */
    record Persist(List<ReplicaEvent> events, Consumer<ReplicaFsmState> then) implements Step {}

    /** Stops the actor, which must then fail the updates in progress. */
    record Stop() implements Step {}
  }

  /** The mailbox and timers of the replica, provided by an actor or a simulation. */
  interface Shell {
    /** Puts the command into the replica's mailbox. Thread-safe. */
    void tell(Command command);

    /** Sends the command to the replica's mailbox periodically, {@code delay} apart. */
    void repeat(Command command, Duration delay);
  }

  private final LocalReplica replica;
  private final WalApplyWorker worker;
  private final ReplicaSettings settings;
  private final Shell shell;
  private final UpdateBatcher updates;
  private final WriteTimestampAssigner clock;
  private final FlushScheduler flushes;
  private final SchemaReconciler schema;

  /**
   * The batch of updates being written to the WAL. It is kept across an actor restart, so that its
   * callers can be told of the failure.
   */
  private @Nullable GroupCommitBatch persisting;

  /**
   * The latest replica state change that Raft has committed. If writing the change to the WAL
   * fails, it is retried at each flush.
   */
  private Command.@Nullable Become pendingStateChange;

  private boolean replayed;
  private boolean live;

  ReplicaCommandHandler(LocalReplica replica, ReplicaSettings settings, Shell shell) {
    this.replica = replica;
    this.worker = replica.worker();
    this.settings = settings;
    this.shell = shell;
    this.updates =
        new UpdateBatcher(
            replica,
            settings.space(),
            settings.time(),
            () -> shell.tell(new Command.Drain()),
            resolution -> shell.tell(new Command.Resolved(resolution)));
    this.clock =
        new WriteTimestampAssigner(settings.self(), settings.time(), replica.clock()::nextId);
    this.schema = new SchemaReconciler(replica, settings.space());
    this.flushes =
        new FlushScheduler(
            replica, settings, outcome -> shell.tell(new Command.FlushEnded(outcome)));
  }

  /** The state at the engine's last flush, where the WAL replay starts. */
  ReplicaFsmState flushedState() {
    return ReplicaStateCodec.read(replica.engine().replicaState());
  }

  /** Returns the newer of {@code state} and the state stored with the last flush. */
  ReplicaFsmState newest(ReplicaFsmState state) {
    return flushes.newest(state);
  }

  /** Returns the state after the event. During WAL replay, also applies it to the engine. */
  ReplicaFsmState evolve(ReplicaFsmState state, ReplicaEvent event) {
    if (!replayed && event instanceof OperationLogged taken) {
      replay(taken);
    }
    if (endsCopy(event)) {
      worker.revealUnindexed();
    }
    return ReplicaStateMachine.evolve(newest(state), event);
  }

  /**
   * Returns true if clients are about to read points that the replica has received. A resharding's
   * targets are in sync before its last points, so it ends with a merge of no points.
   */
  private static boolean endsCopy(ReplicaEvent event) {
    if (event instanceof ReplicaEvent.StateChanged(_, var from, var to)) {
      return !from.servesReads() && to.servesReads();
    }
    return event instanceof OperationLogged taken
        && taken.update() instanceof UpdateOperation.MergePoints(var points)
        && points.isEmpty();
  }

  /**
   * Applies an operation during WAL replay. If the operation throws an unexpected exception, it is
   * skipped, as it was before the restart.
   */
  private void replay(OperationLogged taken) {
    try {
      worker.replay(taken, replica.id().collection(), replica.backlog());
    } catch (StorageException e) {
      throw e;
    } catch (RuntimeException bug) {
      worker.logSkipped(taken, bug);
    }
  }

  /**
   * Returns true if the replica has replayed its WAL for the first time, and must handle {@link
   * Command.Reconcile} instead of calling {@link #begin}. No read then sees an outdated schema.
   */
  boolean mustReconcile() {
    schema.refresh();
    return !replayed && schema.findDue().isPresent() && settings.space().hasRoomForState();
  }

  private Step reconcileAndBegin(ReplicaFsmState state) {
    replayed = true;
    var event = schema.findDue().map(due -> schema.begin(state, due)).orElse(null);
    if (event == null) {
      return run(() -> begin(state));
    }
    return new Step.Persist(
        List.of(event),
        after -> {
          replay(event);
          begin(after);
        });
  }

  /** Starts serving, after the WAL has been replayed. */
  void begin(ReplicaFsmState state) {
    replayed = true;
    live = true;
    schema.refresh();
    worker.begin();
    flushes.begin();
    updates.begin();
    clock.begin(state);
    replica.started(state, shell::tell);
    shell.repeat(new Command.FlushDue(), settings.flushInterval());
    shell.tell(new Command.Drain());
  }

  /** Returns true once the WAL has been replayed and the replica is serving. */
  boolean isLive() {
    return live;
  }

  Step handle(ReplicaFsmState current, Command command) {
    assert live || command instanceof Command.Reconcile || command instanceof Command.RestartEmpty
        : "a command is handled before the replica is live";
    var state = newest(current);
    return switch (command) {
      case Command.Drain _ ->
          schema.findDue().isPresent() ? reconcile(state, _ -> {}) : log(state, updates.next());
      case Command.Reconcile _ -> reconcileAndBegin(state);
      case Command.Resolved(var resolution) -> log(state, updates.resolved(resolution));
      case Command.Become become -> become(state, become);
      case Command.Adopt adopt -> adopt(state, adopt);
      case Command.FlushDue _ -> flush(state);
      case Command.RestartEmpty(var operation) -> {
        LOG.info("{}: starting empty at operation {}", worker.folder(), operation);
        yield new Step.Persist(List.of(new RestartedEmpty(operation)), this::begin);
      }
      case Command.FlushEnded(var outcome) -> run(() -> flushes.ended(outcome));
      case Command.GetState(var response) -> reconcile(state, response::complete);
      case Command.Freeze(var folder, var frozen) ->
          reconcile(state, now -> frozen.complete(flushes.freeze(now, folder)));
      case Command.Flush(var flushed) -> run(() -> flushes.flush(state, flushed));
      case Command.Purge(var flushed) -> run(() -> purge(state, flushed));
      case Command.Stop(var done) -> run(() -> flushAndStop(state, done));
      case Command.Abandon _ -> new Step.Stop();
    };
  }

  private static Step run(Runnable action) {
    action.run();
    return Step.NONE;
  }

  /** Logs the catalog's schema if it differs from the replica's, and then runs {@code next}. */
  private Step reconcile(ReplicaFsmState state, Consumer<ReplicaFsmState> next) {
    var due = schema.findDue().orElse(null);
    if (due == null) {
      return run(() -> next.accept(state));
    }
    var event = schema.begin(state, due);
    return new Step.Persist(
        List.of(event),
        after -> {
          schema.assume(due);
          replica.logged(after);
          worker.apply(
              event,
              PendingUpdate.of(
                  new ReplicaWriteRequest.Local(event.update()), false, WriteTerms.NONE));
          next.accept(after);
          updates.wakeIfPending();
        });
  }

  /** Persists the accepted updates as one write. */
  private Step log(ReplicaFsmState state, List<PendingUpdate> waiting) {
    if (waiting.isEmpty()) {
      return Step.NONE;
    }
    var group = GroupCommitBatch.decide(state, waiting, clock, schema);
    group.send(replica.id(), settings.copying());
    var events = group.events();
    if (events.isEmpty()) {
      group.logged(worker);
      updates.wakeIfPending();
      return Step.NONE;
    }
    assert persisting == null : "two batches are logged at once";
    assert group.lastOperation() == state.lastOperation() + events.size()
        : "the sequence numbers of a batch have a gap";
    persisting = group;
    return new Step.Persist(events, after -> logged(group, after));
  }

  private void logged(GroupCommitBatch group, ReplicaFsmState after) {
    assert after.lastOperation() == group.lastOperation()
            && after.latestHlt() == group.lastState().latestHlt()
        : "the WAL has led to another state than the batch";
    persisting = null;
    replica.logged(group.lastState());
    group.logged(worker);
    if (flushes.logged(group.bytes()) || flushes.crowdsDisk(updates.roomBytes())) {
      shell.tell(new Command.FlushDue());
    }
    updates.wakeIfPending();
  }

  private Step become(ReplicaFsmState state, Command.Become become) {
    pendingStateChange = become;
    var next = become.state();
    Runnable publish =
        () -> {
          replica.become(next);
          become.done().complete(next);
        };
    return switch (ReplicaStateMachine.decide(state, new ReplicaCommand.SetState(next))) {
      case ReplicaCommandResult.Accepted(var event) ->
          new Step.Persist(
              List.of(event),
              after -> {
                LOG.info(
                    "{}: {} -> {} (replica state)",
                    worker.folder(),
                    state.state().label(),
                    next.label());
                replica.logged(after);
                publish.run();
              });
      case ReplicaCommandResult.Rejected(var rejection) ->
          run(() -> become.done().completeExceptionally(new RejectedException(rejection)));
      case ReplicaCommandResult.Ignored _ -> run(publish);
    };
  }

  private Step adopt(ReplicaFsmState state, Command.Adopt adopt) {
    var command = new ReplicaCommand.Adopt(adopt.versionVector(), adopt.latestHlt());
    if (!(ReplicaStateMachine.decide(state, command)
        instanceof ReplicaCommandResult.Accepted(var event))) {
      throw new IllegalStateException("a merged version vector must be accepted");
    }
    return new Step.Persist(
        List.of(event),
        after -> {
          replica.logged(after);
          adopt.done().complete(null);
        });
  }

  private Step flush(ReplicaFsmState state) {
    if (worker.hasLongOperation()) {
      // No update could overtake a queued flush, so the flush is queued after that operation.
      worker.runWhenApplied(() -> shell.tell(new Command.Flush(new CompletableFuture<>())));
    } else {
      flushes.flush(state);
    }
    replica.engine().retryIndexes();
    schema.refresh();
    if (schema.findDue().isPresent()) {
      shell.tell(new Command.Drain());
    }
    return pendingStateChange != null
            && !pendingStateChange.done().isDone()
            && settings.space().hasRoomForState()
        ? become(state, pendingStateChange)
        : Step.NONE;
  }

  private void purge(ReplicaFsmState state, CompletableFuture<ReplicaFsmState> flushed) {
    if (worker.hasLongOperation()) {
      flushed.complete(state); // the flush after that operation purges
    } else {
      flushes.purge(state, flushed);
    }
  }

  private void flushAndStop(ReplicaFsmState state, CompletableFuture<Void> done) {
    flushes.flushBeforeShutdown(
        state,
        () -> {
          shell.tell(new Command.Abandon());
          done.complete(null);
        });
  }

  /** Fails the updates in progress, when the replica stops or a WAL write has failed. */
  void failPending() {
    var group = persisting;
    var rejection =
        group != null && isDiskFull(group.bytes())
            ? UpdateBatcher.DISK_FULL
            : new Rejection.Unavailable("the replica has stopped, or its log could not be written");
    if (group != null) {
      replica.reportMissedWrite(); // the other replicas may already have these updates
      group.fail(rejection);
      persisting = null;
    }
    updates.abort(rejection);
  }

  /** Pekko does not tell an actor why its write failed. */
  private boolean isDiskFull(long bytes) {
    try {
      return settings.space().claim(DiskBudget.Use.REPLICATION, bytes) < bytes;
    } catch (StorageException _) {
      return false;
    }
  }
}
