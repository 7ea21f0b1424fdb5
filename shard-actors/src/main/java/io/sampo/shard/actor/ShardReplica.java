package io.sampo.shard.actor;

import io.sampo.runtime.ChainedExecutor;
import io.sampo.runtime.Futures;
import io.sampo.shard.model.ReplicaEvent;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.io.StorageException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.persistence.RecoveryTimedOut;
import org.apache.pekko.persistence.typed.EventAdapter;
import org.apache.pekko.persistence.typed.EventRejectedException;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.RecoveryFailed;
import org.apache.pekko.persistence.typed.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EffectBuilder;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.Recovery;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;
import org.jspecify.annotations.Nullable;

/// The persistent actor of one shard replica, and the only writer of its WAL. This class binds the
/// replica to Pekko Persistence, and {@link ReplicaCommandHandler} handles its commands.
///
/// ## Terms
///
/// - An *event* is an entry of the WAL: an operation, or a change of the replica's own state. Its
///   *sequence number* is its position there, and differs between the replicas of a shard.
/// - The *FSM state* ({@link ReplicaFsmState}) is what the events add up to, apart from the points:
///   the last sequence number, the version vector, the receipts and the {@link ReplicaState}.
/// - An event is *logged* once it is in the WAL, *applied* once reads see it, and *flushed* once
///   the segments hold it durably. Each flush stores the FSM state with the segments, so the actor
///   needs no snapshots.
///
/// ## States of the actor
///
/// These are independent of the {@link ReplicaState}, such as Active or Dead, which the catalog
/// decides and which only tells what operations the replica accepts.
///
/// | from | to | when |
/// |---|---|---|
/// | | Replaying | The actor starts, with the FSM state of the last flush. |
/// | Replaying | Live | The WAL and the FSM state end at the same sequence number. |
/// | Replaying | Preparing | They do, but the schema differs from the catalog's. |
/// | Replaying | Preparing | The segments are gone, and a transfer will refill the replica. |
/// | Replaying | Broken | They end at different numbers, or the first replay fails. |
/// | Replaying | Broken | The WAL has lost an event that is not flushed. |
/// | Preparing | Live | {@link Command.Reconcile} or {@link Command.RestartEmpty} is logged. |
/// | Live | Replaying | A write to the WAL fails. Its updates fail, and the actor restarts. |
/// | Live | Stopped | {@link Command.Stop} after a flush, or {@link Command.Abandon} without one |
///
/// Preparing stashes all other commands. Broken ignores them, until the parent stops the actor.
///
/// ## Steps of an update
///
/// 1. It waits in the replica's queue, and {@link Command.Drain} wakes the actor.
/// 2. The {@link UpdateBatcher} takes the waiting updates, and has their conditions evaluated.
/// 3. A {@link GroupCommitBatch} stamps them, and sends those that this replica leads to the
///    others.
/// 4. The batch is logged in one write, during which the actor handles no command.
/// 5. A worker applies the operations to the engine, in the order of the WAL.
/// 6. The {@link FlushScheduler} later flushes the engine, and truncates the WAL up to there.
///
/// ## Invariants
///
/// - Only a live replica handles commands other than the one that prepares it. So nothing is logged
///   or flushed on top of a WAL that does not match the segments.
/// - At most one batch is being logged at a time.
/// - Sequence numbers have no gaps: a batch of n events advances the FSM state by n.
/// - Logging a batch leads to the FSM state that step 3 has computed for it, so the next batch
///   gives no stamp twice and recognizes every duplicate.
///
/// See `docs/contributing/protocols.md#writes` for the other replicas' part, and
/// `docs/contributing/protocols.md#replica-recovery` for the changes of the {@link ReplicaState}.
public final class ShardReplica
    extends EventSourcedBehavior<ShardReplica.Command, ReplicaEvent, ReplicaFsmState> {

  public sealed interface Command {
    /** Signals that updates are waiting in the queue, or that the catalog's schema has changed. */
    record Drain() implements Command {}

    /**
     * Switches the replica to a state that Raft has committed. {@code done} completes when the
     * change is in the WAL.
     */
    record Become(ReplicaState state, CompletableFuture<ReplicaState> done) implements Command {}

    /** Requests the replica's FSM state after all earlier commands. */
    record GetState(CompletableFuture<ReplicaFsmState> response) implements Command {}

    /**
     * Records in the WAL that another replica's points were merged into this one. {@code done}
     * completes when the record is written.
     */
    record Adopt(VersionVector versionVector, long latestHlt, CompletableFuture<Void> done)
        implements Command {}

    /** Copies the engine's files to {@code folder} once all earlier operations are applied. */
    record Freeze(Path folder, CompletableFuture<CompletionStage<Path>> frozen)
        implements Command {}

    /** Flushes and truncates the WAL, and responds with the state that is then on disk. */
    record Flush(CompletableFuture<ReplicaFsmState> flushed) implements Command {}

    /** Flushes even if nothing has changed, which purges the tombstones that have expired. */
    record Purge(CompletableFuture<ReplicaFsmState> flushed) implements Command {}

    /** Flushes, then stops. */
    record Stop(CompletableFuture<Void> done) implements Command {}

    /** Stops at once; the next start replays the operations that are not flushed. */
    record Abandon() implements Command {}

    /** Sent by the replica to itself when an update's filter has been resolved to point ids. */
    record Resolved(UpdateBatcher.Resolution resolution) implements Command {}

    /** Sent by the replica to itself when the flush interval or size has been reached. */
    record FlushDue() implements Command {}

    /** Sent by the replica to itself when the engine has finished a flush. */
    record FlushEnded(FlushScheduler.Outcome outcome) implements Command {}

    /**
     * Makes the replica continue with no data, from the given WAL sequence number. The replica
     * sends this to itself if its segments are gone.
     */
    record RestartEmpty(long operation) implements Command {}

    /** Sent by the replica to itself if it must take the catalog's schema before it serves. */
    record Reconcile() implements Command {}
  }

  /** First delay before the actor restarts after a failed WAL write. */
  private static final Duration MIN_BACKOFF = Duration.ofMillis(200);

  private static final Duration MAX_BACKOFF = Duration.ofSeconds(10);

  private final ActorContext<Command> context;
  private final LocalReplica replica;
  private final ReplicaCommandHandler logic;
  private final boolean mayRestartEmpty;
  private final Consumer<Throwable> onReplayFailed;

  /** The command that the replica must handle before all others, if any. */
  private @Nullable Command first;

  /**
   * Creates the behavior of a replica.
   *
   * @param mayRestartEmpty whether the replica may start even if its segments are missing; true if
   *     a transfer will restore its data before it serves reads
   * @param onReplayFailed called if the WAL cannot be replayed; the actor must then be stopped
   */
  public static Behavior<Command> create(
      LocalReplica replica,
      ReplicaSettings settings,
      boolean mayRestartEmpty,
      Consumer<Throwable> onReplayFailed) {
    Behavior<Command> behavior =
        Behaviors.setup(context ->
            Behaviors.withTimers(timers ->
                new ShardReplica(
                    context, timers, replica, settings, mayRestartEmpty, onReplayFailed)));
    // If the journal cannot encode an event, for example because memory is short, it rejects the
    // event. Only that write fails.
    return JournalFailureDeduplicator.droppedFor(
        Behaviors.supervise(behavior)
            .onFailure(
                EventRejectedException.class,
                SupervisorStrategy.restartWithBackoff(MIN_BACKOFF, MAX_BACKOFF, 0.2)));
  }

  private ShardReplica(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      LocalReplica replica,
      ReplicaSettings settings,
      boolean mayRestartEmpty,
      Consumer<Throwable> onReplayFailed) {
    super(
        PersistenceId.ofUniqueId(replica.id().persistenceId()),
        SupervisorStrategy.restartWithBackoff(MIN_BACKOFF, MAX_BACKOFF, 0.2));
    this.context = context;
    this.replica = replica;
    this.mayRestartEmpty = mayRestartEmpty;
    this.onReplayFailed = onReplayFailed;
    var self = context.getSelf();
    this.logic =
        new ReplicaCommandHandler(
            replica,
            settings,
            new ReplicaCommandHandler.Shell() {
              @Override
              public void tell(Command command) {
                self.tell(command);
              }

              @Override
              public void repeat(Command command, Duration delay) {
                timers.startTimerWithFixedDelay(command, delay);
              }
            });
  }

  /** Pekko would wake another actor to publish each event. Only its Scala API can turn that off. */
  @Override
  @SuppressWarnings("unchecked") // Java does not see that the Scala behavior is a Behavior
  public Behavior<Command> apply(TypedActorContext<Command> actor) {
    return (Behavior<Command>) createEventSourcedBehavior().withEventPublishing(false);
  }

  @Override
  public ReplicaFsmState emptyState() {
    return logic.flushedState();
  }

  @Override
  public Recovery recovery() {
    return Recovery.withSnapshotSelectionCriteria(SnapshotSelectionCriteria.none());
  }

  @Override
  public EventAdapter<ReplicaEvent, ?> eventAdapter() {
    return new LazyWalEventDecoder(() -> logic.flushedState().lastOperation());
  }

  @Override
  public EventHandler<ReplicaFsmState, ReplicaEvent> eventHandler() {
    return logic::evolve;
  }

  @Override
  public SignalHandler<ReplicaFsmState> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.instance(), this::onRecovered)
        .onSignal(RecoveryFailed.class, (_, failed) -> onRecoveryFailed(failed.getFailure()))
        .onSignal(PostStop.instance(), _ -> logic.failPending())
        .onSignal(PreRestart.instance(), _ -> logic.failPending())
        .build();
  }

  /**
   * Reports to the parent actor that the initial WAL replay failed, or that a later one met damage.
   * A timeout is not reported, because the actor's supervisor retries the replay. Updates do not
   * wait for a WAL that keeps failing.
   */
  private void onRecoveryFailed(Throwable cause) {
    boolean isDamage = cause instanceof StorageException e && e.isCorrupt();
    boolean isTimeout = cause instanceof RecoveryTimedOut || cause instanceof TimeoutException;
    if (isDamage || !(logic.isLive() || isTimeout)) {
      onReplayFailed.accept(Futures.cause(cause));
    } else if (Futures.cause(cause) instanceof StorageException failure) {
      replica.failWaiting(failure.failure().rejection());
    }
  }

  /**
   * Starts serving if the WAL and the segments end at the same sequence number. Otherwise one of
   * them was removed or replaced, and continuing would lose changes.
   */
  private void onRecovered(ReplicaFsmState replayed) {
    var state = logic.newest(replayed);
    long logged = lastSequenceNumber(context);
    if (state.lastOperation() == 0 && logged > 0 && mayRestartEmpty) {
      startWith(new Command.RestartEmpty(logged + 1));
    } else if (logged != state.lastOperation()) {
      onReplayFailed.accept(
          new IllegalStateException(
              "its log in journal/ ends at operation %d, its segments and log together at %d: one of them was removed or replaced"
                  .formatted(logged, state.lastOperation())));
    } else if (logic.mustReconcile()) {
      startWith(new Command.Reconcile());
    } else {
      first = null;
      logic.begin(state);
    }
  }

  private void startWith(Command command) {
    first = command;
    context.getSelf().tell(command);
  }

  @Override
  public CommandHandler<Command, ReplicaEvent, ReplicaFsmState> commandHandler() {
    var builder = newCommandHandlerBuilder();
    builder
        .forState(_ -> first != null)
        .onCommand(
            command -> command.equals(first),
            (state, command) -> handle(state, command).thenRun(() -> first = null).thenUnstashAll())
        .onAnyCommand(() -> Effect().stash());
    // Ignore commands if the WAL does not match the segments: nothing may be logged or flushed.
    builder.forState(_ -> !logic.isLive()).onAnyCommand(() -> Effect().none());
    builder.forAnyState().onAnyCommand(this::handle);
    return builder.build();
  }

  private EffectBuilder<ReplicaEvent, ReplicaFsmState> handle(
      ReplicaFsmState state, Command command) {
    // A stashed command follows the previous one in the same task, and may wait for the engine.
    ChainedExecutor.releaseFollowUp();
    return switch (logic.handle(state, command)) {
      case ReplicaCommandHandler.Step.Persist(var events, var then) ->
          Effect().persist(events).thenRun(then::accept);
      case ReplicaCommandHandler.Step.None _ -> Effect().none();
      case ReplicaCommandHandler.Step.Stop _ -> Effect().stop();
    };
  }
}
