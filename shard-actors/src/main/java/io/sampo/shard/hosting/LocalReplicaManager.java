package io.sampo.shard.hosting;

import io.sampo.runtime.Futures;
import io.sampo.shard.actor.LocalReplicaAssignment;
import io.sampo.shard.actor.ReadPolicy;
import io.sampo.shard.actor.ReplicaSettings;
import io.sampo.shard.handle.ReplicaStatus;
import io.sampo.shard.hosting.ReplicaLifecycleState.Stage;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.port.EngineFactory;
import io.sampo.shard.residency.ResidencyScheduler;
import io.sampo.shard.residency.ResidencySettings;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.shard.ShardEngine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/**
 * Reconciles this peer's replicas with the committed metadata: opens missing replicas, sends each
 * its state, and removes those no longer assigned. A replica whose engine failed is reopened with
 * backoff; one that cannot be opened is set aside while the others serve. So is one whose files
 * have vanished, or belong to an earlier incarnation of its shard. An idle replica closes, and
 * opens at its next request.
 *
 * <p>This class moves each replica's {@link ReplicaLifecycleState} on when a step has ended. The
 * steps are started by {@link AssignmentFollower}, {@link ReplicaOpener}, {@link
 * ReplicaActorRegistry}, {@link ResidencyController} and {@link ReplicaRemover}, which all run on
 * its thread.
 *
 * <pre>
 * wanted -> queued -> opening -> running -> (engine failed) -> stopping -> queued ...
 *                        |          |-> (idle) -> closing -> closed -> (request) -> queued ...
 *                        |          \-> (unwanted) -> stopping -> removed
 *                        \-> set aside -> (a source confirms) -> removed -> queued ...
 *                                \-> held -> (salvaged) -> queued ...
 * </pre>
 */
public final class LocalReplicaManager extends AbstractBehavior<LocalReplicaManager.Command> {

  /** The messages of the actor that manages this peer's replicas. */
  public sealed interface Command {
    /**
     * Changes the replicas that this peer must host. Those that it does not name stay as they are.
     *
     * @param replicas the new and the changed assignments
     * @param removed the replicas that are no longer assigned
     * @param outcome completes when each of {@code replicas} has reached its desired state or has
     *     failed to open
     */
    record SetDesired(
        List<LocalReplicaAssignment> replicas,
        List<ReplicaId> removed,
        CompletableFuture<Void> outcome)
        implements Command {}

    /**
     * Completes {@code settled} when these replicas have reached their desired states. Fails if one
     * is not assigned to this peer.
     */
    record Await(List<ReplicaId> replicas, CompletableFuture<Void> settled) implements Command {}

    /**
     * Replaces a replica's files with the copy of another shard in the directory {@code frozen}.
     * Meanwhile updates wait and reads see the old data.
     *
     * @param wanted checked after the replica is closed; if false, it keeps its own files
     * @param done completes when the replica serves the new files, or fails if nothing was changed
     */
    record Adopt(ReplicaId id, Path frozen, BooleanSupplier wanted, CompletableFuture<Void> done)
        implements Command {
      /** Fails the request because the replica is closing. */
      void cancel() {
        done.completeExceptionally(new RejectedException(ReplicaActorRegistry.CLOSING));
      }
    }

    /**
     * Keeps a replica that is set aside from being opened or removed, until {@link Release}.
     *
     * @param held fails if the replica is not set aside, or is only blocked
     */
    record Hold(ReplicaId id, CompletableFuture<Void> held) implements Command {}

    /** Ends a {@link Hold}, and tries to open the replica. */
    record Release(ReplicaId id) implements Command {}

    /** Compares all replicas with the schemas and rollbacks, which change without an assignment. */
    record Reconcile() implements Command {}

    /** Flushes and stops all replicas; {@code done} completes when all are closed. */
    record Stop(CompletableFuture<Void> done) implements Command {}
  }

  /** The messages that the manager's parts and its replicas' actors send to it. */
  sealed interface Event extends Command {
    record Opened(ReplicaId id, ShardEngine engine) implements Event {}

    record OpenFailed(ReplicaId id, Throwable cause) implements Event {}

    /** The engine has failed, or has found damage. */
    record Failed(ReplicaId id, StorageFailure failure) implements Event {}

    record ReplayFailed(ReplicaId id, Throwable cause) implements Event {}

    /** The actor has stopped, for any reason. */
    record Ended(ReplicaId id) implements Event {}

    /** The engine is closed. */
    record Closed(ReplicaId id) implements Event {}

    /** The folder is released; {@code isEmpty} is false if its files have stayed. */
    record Removed(ReplicaId id, boolean isEmpty, @Nullable Throwable failure) implements Event {}

    record Retry(ReplicaId id) implements Event {}

    /** The result of {@link ReplicaFolders#isReplaceable}. */
    record Checked(ReplicaId id, boolean isReplaceable) implements Event {}

    record OfResidency(ResidencyController.Message message) implements Event {}
  }

  /**
   * The dependencies of the actor that manages this peer's replicas.
   *
   * @param recoveryMode if present, the reason why no replica is opened
   * @param opensOf returns {@code opens} in the turns of a replica's tenant
   * @param appliesOf returns the executor for a replica's large updates, in its tenant's turns
   * @param ownAppliesOf returns the same with turns for that replica alone
   * @param memoryPressure returns true while closing replicas would relieve the heap
   */
  public record Setup(
      EngineFactory engines,
      ReplicaFolders folders,
      ReplicaRegistry registry,
      ReplicaSettings settings,
      ReadPolicy reads,
      Optional<String> recoveryMode,
      Executor opens,
      Function<ReplicaId, Executor> opensOf,
      Executor smallApplies,
      Function<ReplicaId, Executor> appliesOf,
      Function<ReplicaId, Executor> ownAppliesOf,
      ResidencySettings residency,
      BooleanSupplier memoryPressure) {}

  /** How often a hold checks whether an attempt to open its replica has ended. */
  private static final Duration HOLD_POLL = Duration.ofMillis(50);

  private final Setup setup;
  private final ReplicaLifecycleTracker hosted = new ReplicaLifecycleTracker();
  private final ResidencyScheduler scheduler;
  private final ReplicaActorRegistry running;
  private final ReplicaRemover remover;
  private final ReplicaOpener opener;
  private final ResidencyController residency;
  private final AssignmentFollower assignments;

  /** The callers that wait for all replicas to stop. Empty until the node stops. */
  private final List<CompletableFuture<Void>> stopWaiters = new ArrayList<>();

  public static Behavior<Command> create(Setup setup) {
    // A restart would stop every replica of this peer, and forget their assignments.
    return Behaviors.supervise(
            Behaviors.<Command>setup(context ->
                Behaviors.withTimers(timers -> new LocalReplicaManager(context, timers, setup))))
        .onFailure(RuntimeException.class, SupervisorStrategy.resume());
  }

  private LocalReplicaManager(
      ActorContext<Command> context, TimerScheduler<Command> timers, Setup setup) {
    super(context);
    context.setLoggerName(LocalReplicaManager.class);
    this.setup = setup;
    var mailbox = new ResidencyController.Mailbox(context.getSelf());
    scheduler =
        new ResidencyScheduler(setup.residency(), new ReplicaUsage(hosted, setup.registry()));
    running = new ReplicaActorRegistry(context, setup, mailbox);
    remover = new ReplicaRemover(context, timers, setup, scheduler);
    opener = new ReplicaOpener(context, setup, hosted, scheduler, remover);
    residency =
        new ResidencyController(setup, hosted, running, scheduler, opener, remover, mailbox);
    assignments = new AssignmentFollower(setup, hosted, running, residency, opener, remover);
    timers.startTimerWithFixedDelay(
        new Event.OfResidency(new ResidencyController.Message.Tick()), scheduler.period());
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder().onAnyMessage(this::onMessage).build();
  }

  private Behavior<Command> onMessage(Command command) {
    switch (command) {
      case Command.SetDesired want -> assignments.follow(want);
      case Command.Await(var replicas, var settled) ->
          hosted
              .whenSettled(replicas)
              .whenComplete((_, failure) -> Futures.complete(settled, null, failure));
      case Command.Adopt adopt -> onAdopt(adopt);
      case Command.Hold hold -> onHold(hold);
      case Command.Release(var id) -> onRelease(id);
      case Command.Reconcile _ -> hosted.all().forEach(assignments::reconcile);
      case Command.Stop(var done) -> onStop(done);
      case Event.OfResidency(var message) -> residency.handle(message);
      case Event.Opened opened -> onOpened(opened);
      case Event.OpenFailed failed -> onOpenFailed(failed);
      case Event.Failed failed -> onFailed(failed);
      case Event.ReplayFailed failed -> onReplayFailed(failed);
      case Event.Ended ended -> onEnded(ended);
      case Event.Closed closed -> onClosed(closed);
      case Event.Removed removed -> onRemoved(removed);
      case Event.Retry retry -> onRetry(retry);
      case Event.Checked checked -> onChecked(checked);
    }
    if (!isStopping()) {
      residency.advance();
    }
    return this;
  }

  private void onAdopt(Command.Adopt adopt) {
    var replica = hosted.get(adopt.id());
    var local = setup.registry().local(adopt.id());
    if (local != null && !local.isResident() && !isStopping()) {
      var self = getContext().getSelf();
      local
          .files()
          .whileOpen(() -> {
            self.tell(adopt);
            return adopt.done();
          })
          .exceptionally(_ -> {
            adopt.cancel();
            return null;
          });
    } else if (replica == null || replica.stage() != Stage.RUNNING || isStopping()) {
      adopt.cancel();
    } else {
      replica.adopt(adopt);
      running.pause(adopt.id());
    }
  }

  private void onHold(Command.Hold hold) {
    var replica = hosted.get(hold.id());
    if (replica == null
        || replica.isBlocked()
        || setup.registry().find(hold.id()).flatMap(ReplicaStatus::damage).isEmpty()) {
      hold.held()
          .completeExceptionally(RejectedException.badRequest("The shard is no longer set aside"));
    } else if (replica.stage() == Stage.LEFT_OUT) {
      replica.enter(Stage.HELD);
      hold.held().complete(null);
    } else {
      getContext().scheduleOnce(HOLD_POLL, getContext().getSelf(), hold);
    }
  }

  private void onRelease(ReplicaId id) {
    var replica = hosted.get(id);
    if (replica == null || replica.stage() != Stage.HELD) {
      return;
    }
    if (replica.isWanted()) {
      replica.begin();
      opener.request(replica);
    } else {
      remover.remove(replica);
    }
  }

  private void onOpened(Event.Opened opened) {
    var id = opened.id();
    var replica = hosted.get(id);
    boolean isWanted = replica != null && replica.isWanted() && !isStopping();
    if (replica != null && isWanted && !setup.registry().isSuperseded(id)) {
      replica.enter(Stage.RUNNING);
      replica.failure(null);
      running.start(replica, opened.engine());
      running.configure(replica);
      return;
    }
    opened.engine().close();
    opened.engine().retire();
    scheduler.remove(id);
    if (replica != null && isWanted) {
      remover.cannotOpen(replica, setup.registry().superseded(id));
    } else if (replica != null && !replica.isWanted()) {
      remover.remove(replica);
    } else {
      finishIfStopped();
    }
  }

  private void onOpenFailed(Event.OpenFailed failed) {
    scheduler.remove(failed.id());
    var replica = hosted.get(failed.id());
    if (replica == null) {
      return;
    }
    if (!replica.isWanted()) {
      replica.fail(failed.cause());
      remover.remove(replica);
    } else if (!isStopping()) {
      remover.cannotOpen(replica, Futures.cause(failed.cause()));
    }
  }

  private void onReplayFailed(Event.ReplayFailed failed) {
    var replica = hosted.get(failed.id());
    // Pekko signals the failure a second time, wrapped in an exception of its own.
    if (replica != null && replica.failure().isEmpty()) {
      replica.failure(failed.cause());
      running.kill(failed.id());
    }
  }

  private void onFailed(Event.Failed failed) {
    var replica = hosted.get(failed.id());
    if (replica != null && replica.stage() == Stage.RUNNING) {
      getContext()
          .getLog()
          .warn("Reopening {}: {}", replica.desired().folder(), failed.failure().describe());
      replica.enter(Stage.STOPPING);
      running.abandon(failed.id());
    }
  }

  private void onEnded(Event.Ended ended) {
    var id = ended.id();
    var replica = hosted.get(id);
    Consumer<ShardEngine> close =
        replica != null && replica.stage() == Stage.CLOSING
            ? residency.unloader(replica)
            : ShardEngine::close;
    getContext()
        .pipeToSelf(setup.registry().closeEngine(id, close), (_, _) -> new Event.Closed(id));
  }

  private void onClosed(Event.Closed closed) {
    running.remove(closed.id());
    scheduler.remove(closed.id());
    var replica = hosted.get(closed.id());
    var adoption = replica == null ? Optional.<Command.Adopt>empty() : replica.takeAdoption();
    if (replica != null && adoption.isPresent() && replica.isWanted() && !isStopping()) {
      opener.reopen(replica, adoption.get());
      return;
    }
    adoption.ifPresent(Command.Adopt::cancel);
    if (replica == null) {
      finishIfStopped();
    } else if (!replica.isWanted()) {
      remover.remove(replica);
    } else if (isStopping()) {
      forget(replica);
      finishIfStopped();
    } else if (replica.stage() == Stage.CLOSING) {
      getContext().getLog().debug("Closed {}", replica.desired().folder());
      residency.unloaded(replica);
    } else if (replica.failure().isPresent()) {
      remover.cannotOpen(replica, replica.failure().get());
    } else if (replica.stage() == Stage.RUNNING) {
      remover.cannotOpen(replica, new IllegalStateException("its actor stopped unexpectedly"));
    } else {
      remover.retryLater(replica);
    }
  }

  private void onRetry(Event.Retry retry) {
    var replica = hosted.get(retry.id());
    if (replica != null
        && (replica.stage() == Stage.WAITING || replica.stage() == Stage.LEFT_OUT)
        && !isStopping()) {
      replica.retry();
      opener.request(replica);
    }
  }

  private void onChecked(Event.Checked checked) {
    var replica = hosted.get(checked.id());
    if (replica != null && replica.stage() == Stage.LEFT_OUT && !isStopping()) {
      remover.checked(replica, checked.isReplaceable());
    }
  }

  private void onRemoved(Event.Removed removed) {
    var gone = hosted.remove(removed.id());
    if (removed.failure() != null && gone != null) {
      getContext()
          .getLog()
          .warn("cannot remove {}: {}", gone.desired().folder(), removed.failure().getMessage());
    }
    if (gone != null && !isStopping()) {
      if (gone.isReassigned()) {
        gone.retry();
        hosted.add(gone);
        if (removed.failure() == null && (removed.isEmpty() || !gone.isCleared())) {
          opener.request(gone);
        } else {
          gone.undoClear();
          remover.retryLater(gone);
        }
      } else {
        gone.fail(new RejectedException(ReplicaRemover.REMOVED));
      }
      hosted.waitsForFolderOf(gone).ifPresent(opener::request);
    }
    finishIfStopped();
  }

  private void onStop(CompletableFuture<Void> done) {
    stopWaiters.add(done);
    for (var replica : hosted.all()) {
      switch (replica.stage()) {
        case RUNNING -> running.close(replica);
        case RESUMING, QUEUED, CLOSED, WAITING, LEFT_OUT, HELD -> forget(replica);
        case OPENING, CLOSING, STOPPING, REMOVING -> {}
      }
    }
    finishIfStopped();
  }

  private boolean isStopping() {
    return !stopWaiters.isEmpty();
  }

  /** Forgets a replica without an actor, because the node stops. */
  private void forget(ReplicaLifecycleState replica) {
    setup.registry().close(replica.id(), ReplicaActorRegistry.CLOSING);
    replica.enter(Stage.STOPPING);
    hosted.remove(replica.id());
  }

  private void finishIfStopped() {
    if (running.isEmpty()) {
      stopWaiters.forEach(done -> done.complete(null));
    }
  }
}
