package io.sampo.shard.actor;

import io.sampo.runtime.Futures;
import io.sampo.shard.actor.ReplicaLifecycleState.Stage;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.port.EngineFactory;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.shard.ShardEngine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Reconciles this peer's replicas with the committed metadata: opens missing replicas, sends each
 * its state, and removes those no longer assigned. A replica whose engine failed is reopened with
 * backoff; one that cannot be opened is set aside while the others serve. So is one whose files
 * have vanished, or belong to an earlier incarnation of its shard. An idle replica closes, and
 * opens at its next request. {@link ReplicaLifecycleState} tracks the lifecycle of one replica,
 * {@link ReplicaActorRegistry} holds the actors, and {@link ResidencyController} decides when they
 * open and close.
 *
 * <pre>
 * wanted -> queued -> opening -> running -> (engine failed) -> stopping -> queued ...
 *                        |          |-> (idle) -> closing -> closed -> (request) -> queued ...
 *                        |          \-> (unwanted) -> stopping -> removed
 *                        \-> set aside -> (recovery begins) -> removed -> queued ...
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
        implements Command {}

    /** Compares all replicas with schemas that have changed although the catalog has not. */
    record Reconcile() implements Command {}

    /** Flushes and stops all replicas; {@code done} completes when all are closed. */
    record Stop(CompletableFuture<Void> done) implements Command {}
  }

  private record Opened(ReplicaId id, ShardEngine engine) implements Private {}

  private record OpenFailed(ReplicaId id, Throwable why) implements Private {}

  private record Failed(ReplicaId id, StorageFailure why) implements Private {}

  private record ReplayFailed(ReplicaId id, Throwable why) implements Private {}

  private record Ended(ReplicaId id) implements Private {}

  private record Closed(ReplicaId id) implements Private {}

  private record Removed(ReplicaId id, @Nullable Throwable failure) implements Private {}

  private record Retry(ReplicaId id) implements Private {}

  private record OfResidency(ResidencyController.Message message) implements Private {}

  private sealed interface Private extends Command {}

  /**
   * The dependencies of the actor that manages this peer's replicas.
   *
   * @param recoveryMode if present, the reason why no replica is opened
   * @param memoryPressure returns true while closing replicas would relieve the heap
   */
  public record Setup(
      EngineFactory engines,
      ReplicaRegistry registry,
      ReplicaSettings settings,
      Optional<String> recoveryMode,
      Executor opens,
      Executor applies,
      ResidencySettings residency,
      BooleanSupplier memoryPressure) {}

  private static final Rejection REMOVED = new Rejection.ShardUnavailable("the shard was removed");
  private static final Rejection SHUTTING_DOWN =
      new Rejection.ShardUnavailable("the shard is closing");

  private final TimerScheduler<Command> timers;
  private final Setup setup;
  private final ReplicaLifecycleTracker hosted = new ReplicaLifecycleTracker();
  private final ReplicaActorRegistry running;
  private final ResidencyController residency;
  private final List<CompletableFuture<Void>> stopping = new ArrayList<>();
  private boolean isStarting = true;

  public static Behavior<Command> create(Setup setup) {
    // A restart would stop every replica of this peer, and forget their assignments.
    return Behaviors.supervise(
            Behaviors.<Command>setup(
                context ->
                    Behaviors.withTimers(
                        timers -> new LocalReplicaManager(context, timers, setup))))
        .onFailure(RuntimeException.class, SupervisorStrategy.resume());
  }

  private LocalReplicaManager(
      ActorContext<Command> context, TimerScheduler<Command> timers, Setup setup) {
    super(context);
    this.timers = timers;
    this.setup = setup;
    this.running = new ReplicaActorRegistry(context, setup, Ended::new, ReplayFailed::new);
    this.residency =
        new ResidencyController(setup, hosted, running, new ResidencyOwner(context.getSelf()));
    setup.registry().setHost(residency);
    timers.startTimerWithFixedDelay(
        new OfResidency(new ResidencyController.Message.Tick()), residency.period());
  }

  private final class ResidencyOwner implements ResidencyController.Owner {
    private final ActorRef<Command> self;

    ResidencyOwner(ActorRef<Command> self) {
      this.self = self;
    }

    @Override
    public void tell(ResidencyController.Message message) {
      self.tell(new OfResidency(message));
    }

    @Override
    public void open(ReplicaLifecycleState replica) {
      LocalReplicaManager.this.open(replica, _ -> {});
    }

    @Override
    public void supersede(ReplicaLifecycleState replica) {
      cannotOpen(replica, superseded());
    }
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder().onAnyMessage(this::onMessage).build();
  }

  private Behavior<Command> onMessage(Command command) {
    switch (command) {
      case Command.SetDesired want -> onWant(want);
      case Command.Await(var replicas, var settled) -> hosted.whenSettled(replicas, settled);
      case Command.Adopt adopt -> onAdopt(adopt);
      case Command.Reconcile _ -> hosted.all().forEach(this::reconcile);
      case Command.Stop stop -> onStop(stop);
      case OfResidency(var message) -> residency.handle(message);
      case Opened opened -> onOpened(opened);
      case OpenFailed failed -> onOpenFailed(failed);

      case Failed failed -> onFailed(failed);
      case ReplayFailed failed -> onReplayFailed(failed);

      case Ended ended -> onEnded(ended);
      case Closed closed -> onClosed(closed);
      case Removed removed -> onRemoved(removed);
      case Retry retry -> onRetry(retry);
    }
    if (stopping.isEmpty()) {
      residency.advance();
    }
    return this;
  }

  private void onWant(Command.SetDesired want) {
    var stored = new ArrayList<ReplicaLifecycleState>();
    for (var desired : want.replicas()) {
      var replica = hosted.get(desired.id());
      if (replica == null) {
        replica = new ReplicaLifecycleState(desired);
        hosted.add(replica);
        if (isStarting && setup.recoveryMode().isEmpty() && !hosted.isFolderTaken(replica)) {
          stored.add(replica);
        } else {
          open(replica);
        }
      } else if (replica.isWanted()) {
        update(replica, desired);
      } else {
        replica.reassign(desired);
      }
    }
    isStarting = false;
    residency.resume(stored);
    var wanted = want.replicas().stream().map(LocalReplicaAssignment::id).toList();
    want.removed().stream().map(hosted::get).filter(Objects::nonNull).forEach(this::unassign);
    hosted.whenSettledOrFailed(wanted, want.outcome());
  }

  private void onAdopt(Command.Adopt adopt) {
    var replica = hosted.get(adopt.id());
    var adoption = new ReplicaFileSwapRequest(adopt.frozen(), adopt.wanted(), adopt.done());
    var local = setup.registry().local(adopt.id());
    if (local != null && !local.isResident() && stopping.isEmpty()) {
      var self = getContext().getSelf();
      local
          .whileOpen(
              () -> {
                self.tell(adopt);
                return adopt.done();
              })
          .exceptionally(
              _ -> {
                adoption.cancel();
                return null;
              });
    } else if (replica == null || replica.stage() != Stage.RUNNING || !stopping.isEmpty()) {
      adoption.cancel();
    } else {
      replica.adopt(adoption);
      running.pause(adopt.id());
    }
  }

  private void update(ReplicaLifecycleState replica, LocalReplicaAssignment desired) {
    var before = replica.desired();
    replica.desired(desired);
    if (replica.stage() == Stage.LEFT_OUT) {
      var why = setup.registry().find(desired.id()).flatMap(ReplicaHandle::damage).orElse("");
      setAside(replica, why);
      return;
    }

    if (replica.stage() != Stage.RUNNING) {
      residency.update(replica);
      return;
    }
    if (setup.registry().isSuperseded(desired.id())) {
      replica.enter(Stage.STOPPING);
      replica.failure(superseded());
      running.abandon(desired.id());
      return;
    }
    if (desired.alone()) {
      running.markCaughtUp(desired.id());
    }
    if (replica.applyConfig()) {
      running.configure(desired.id(), desired.config());
    }
    running.reconcile(desired.id());
    if (before.state() != desired.state()) {
      running.become(replica, desired.state());
    }
  }

  private void reconcile(ReplicaLifecycleState replica) {
    if (replica.stage() == Stage.RUNNING) {
      running.reconcile(replica.id());
    } else if (replica.stage() == Stage.CLOSED) {
      residency.update(replica);
    }
  }

  private void unassign(ReplicaLifecycleState replica) {
    if (!replica.unassign()) {
      return;
    }
    switch (replica.stage()) {
      case RUNNING -> stop(replica);
      case RESUMING, QUEUED, CLOSED, WAITING, LEFT_OUT -> remove(replica);
      case OPENING, CLOSING, STOPPING, REMOVING -> {}
    }
  }

  /** Opens the replica, or waits if a deleted shard still uses its directory. */
  private void open(ReplicaLifecycleState replica) {
    if (hosted.isFolderTaken(replica)) {
      replica.enter(Stage.WAITING);
      return;
    }
    if (setup.recoveryMode().isPresent()) {
      setAside(replica, setup.recoveryMode().get());
      replica.settle();
      return;
    }
    residency.enqueue(replica, true);
  }

  private void open(ReplicaLifecycleState replica, Consumer<Path> before) {
    replica.enter(Stage.OPENING);
    var _ = replica.applyConfig();
    var desired = replica.desired();
    getContext()
        .pipeToSelf(
            CompletableFuture.supplyAsync(
                () -> {
                  claim(desired);
                  before.accept(desired.folder());
                  var engine = setup.engines().open(desired.folder(), desired.config());
                  setup.engines().watchRepairs(desired.id().collection(), engine);
                  setup.engines().remember(desired.id());
                  return engine;
                },
                setup.opens()),
            (engine, failure) ->
                failure == null
                    ? new Opened(desired.id(), engine)
                    : new OpenFailed(desired.id(), failure));
  }

  /** Claims a replica's folder, and throws if its files have vanished or are outdated. Blocks. */
  private void claim(LocalReplicaAssignment replica) {
    var id = replica.id();
    var engines = setup.engines();
    engines.claim(replica.folder(), id.collection());
    if (replica.state() != ReplicaState.INITIALIZING && engines.hasVanished(id, replica.folder())) {
      throw new StorageException(
          new StorageFailure.Lost(
              replica.folder(),
              "the shard's files have vanished: there is no " + ShardSnapshotFileEntry.MANIFEST));
    }
    setup.registry().setIncarnation(id, engines.incarnation(id, replica.folder()));
    if (setup.registry().isSuperseded(id)) {
      throw superseded();
    }
  }

  private static RuntimeException superseded() {
    return new IllegalStateException(ReplicaOpenFailure.SUPERSEDED);
  }

  /**
   * Takes the replica out of service: it rejects all requests with {@code why}. Its damaged files
   * are removed only when it is being recovered from another replica or a snapshot.
   */
  private void setAside(ReplicaLifecycleState replica, String why) {
    var desired = replica.desired();
    if (setup.registry().isSuperseded(desired.id())) {
      replica.supersede(setup.registry().incarnation(desired.id()));
    }
    if (setup.recoveryMode().isEmpty() && replica.mayClear()) {
      replica.clear();
      getContext().getLog().info("Recreating the replica in {}", desired.folder());
      remove(replica);
      return;
    }
    replica.enter(Stage.LEFT_OUT);
    var known = setup.registry().find(desired.id()).flatMap(ReplicaHandle::damage);
    if (!known.equals(Optional.of(why))) {
      // A restore supersedes the other replicas of its shards, which is no fault.
      var level = setup.registry().isSuperseded(desired.id()) ? Level.INFO : Level.WARN;
      getContext().getLog().atLevel(level).log("Not opening replica {}: {}", desired.folder(), why);
    }
    setup.registry().setAside(desired.id(), new DamagedReplicaPlaceholder(desired.state(), why));
  }

  private void onOpened(Opened opened) {
    var id = opened.id();
    var replica = hosted.get(id);
    boolean isWanted = replica != null && replica.isWanted() && stopping.isEmpty();
    if (replica != null && isWanted && !setup.registry().isSuperseded(id)) {
      replica.enter(Stage.RUNNING);
      replica.failure(null);
      var self = getContext().getSelf();
      running.start(replica, opened.engine(), why -> self.tell(new Failed(id, why)));
      if (replica.applyConfig()) {
        running.configure(id, replica.desired().config());
      }
      return;
    }
    opened.engine().close();
    residency.release(id);
    if (replica != null && isWanted) {
      cannotOpen(replica, superseded());
    } else if (replica != null && !replica.isWanted()) {
      remove(replica);
    } else {
      finishStop();
    }
  }

  private void onOpenFailed(OpenFailed failed) {
    residency.release(failed.id());
    var replica = hosted.get(failed.id());
    if (replica == null) {
      return;
    }
    if (!replica.isWanted()) {
      replica.fail(failed.why());
      remove(replica);
    } else if (stopping.isEmpty()) {
      cannotOpen(replica, Futures.cause(failed.why()));
    }
  }

  /**
   * Takes a replica that failed to open out of service, and retries if the cause may be transient.
   * As an exception, a replica that was already serving when the disk filled up keeps serving
   * reads.
   */
  private void cannotOpen(ReplicaLifecycleState replica, Throwable cause) {
    var id = replica.id();
    var failure = new ReplicaOpenFailure(cause);
    getContext().getLog().debug("cannot open {}", replica.desired().folder(), cause);
    replica.failure(cause);
    if (failure.isDiskFull() && setup.registry().hasServed(id)) {
      getContext()
          .getLog()
          .warn("cannot reopen {}: {}", replica.desired().folder(), failure.reason());
      pause(replica);
    } else {
      if (failure.mayBeTransient() || replica.isCleared()) {
        pause(replica);
      }
      setAside(replica, failure.message(id));
    }
    // Fail the waiting callers last, so that they find the replica already out of service.
    replica.fail(cause);
  }

  private void onReplayFailed(ReplayFailed failed) {
    var replica = hosted.get(failed.id());
    // Pekko signals the failure a second time, wrapped in an exception of its own.
    if (replica != null && replica.failure().isEmpty()) {
      replica.failure(failed.why());
      running.kill(failed.id());
    }
  }

  private void onFailed(Failed failed) {
    var replica = hosted.get(failed.id());
    if (replica != null && replica.stage() == Stage.RUNNING) {
      getContext()
          .getLog()
          .warn("Reopening {}: {}", replica.desired().folder(), failed.why().describe());
      replica.enter(Stage.STOPPING);
      running.abandon(failed.id());
    }
  }

  private void stop(ReplicaLifecycleState replica) {
    var id = replica.id();
    replica.enter(Stage.STOPPING);
    setup.registry().close(id, SHUTTING_DOWN);
    if (replica.isWanted()) {
      running.stop(id);
    } else {
      running.abandon(id);
    }
  }

  private void onEnded(Ended ended) {
    var id = ended.id();
    var replica = hosted.get(id);
    Consumer<ShardEngine> close =
        replica != null && replica.stage() == Stage.CLOSING
            ? residency.unloader(replica)
            : ShardEngine::close;
    getContext().pipeToSelf(setup.registry().closeEngine(id, close), (_, _) -> new Closed(id));
  }

  private void onClosed(Closed closed) {
    running.remove(closed.id());
    residency.release(closed.id());
    var replica = hosted.get(closed.id());
    var adoption =
        replica == null ? Optional.<ReplicaFileSwapRequest>empty() : replica.takeFileSwapRequest();
    if (replica != null && adoption.isPresent() && replica.isWanted() && stopping.isEmpty()) {
      replica.begin();
      adoption.get().end(replica.settled());
      residency.reopens(closed.id());
      open(
          replica,
          folder -> {
            adoption.get().swapFiles(setup.engines(), folder);
            setup
                .registry()
                .setIncarnation(closed.id(), setup.engines().renew(closed.id(), folder));
          });
      return;
    }
    adoption.ifPresent(ReplicaFileSwapRequest::cancel);
    if (replica == null) {
      finishStop();
    } else if (!replica.isWanted()) {
      remove(replica);
    } else if (!stopping.isEmpty()) {
      drop(replica);
      finishStop();
    } else if (replica.stage() == Stage.CLOSING) {
      getContext().getLog().debug("Closed {}", replica.desired().folder());
      residency.unloaded(replica);
    } else if (replica.failure().isPresent()) {
      cannotOpen(replica, replica.failure().get());
    } else if (replica.stage() == Stage.RUNNING) {
      cannotOpen(replica, new IllegalStateException("its actor stopped unexpectedly"));
    } else {
      pause(replica);
    }
  }

  private void pause(ReplicaLifecycleState replica) {
    timers.startSingleTimer(replica.id(), new Retry(replica.id()), replica.nextBackoff());
  }

  private void onRetry(Retry retry) {
    var replica = hosted.get(retry.id());
    if (replica != null
        && (replica.stage() == Stage.WAITING || replica.stage() == Stage.LEFT_OUT)
        && stopping.isEmpty()) {
      replica.retry();
      open(replica);
    }
  }

  private void remove(ReplicaLifecycleState replica) {
    replica.enter(Stage.REMOVING);
    var id = replica.id();
    timers.cancel(id);
    residency.release(id);

    setup.registry().remove(id, REMOVED);
    setup.settings().truncation().truncate(id.persistenceId(), Long.MAX_VALUE);
    var folder = replica.desired().folder();
    getContext()
        .pipeToSelf(
            CompletableFuture.runAsync(
                () -> {
                  setup.engines().forget(id);
                  setup.engines().claim(folder, id.collection());
                  setup.engines().remove(folder);
                },
                setup.opens()),
            (_, failure) -> new Removed(id, failure));
  }

  private void onRemoved(Removed removed) {
    var gone = hosted.remove(removed.id());
    if (removed.failure() != null && gone != null) {
      getContext()
          .getLog()
          .warn("cannot remove {}: {}", gone.desired().folder(), removed.failure().getMessage());
    }
    if (gone != null && stopping.isEmpty()) {
      if (gone.isReassigned()) {
        gone.retry();
        hosted.add(gone);
        open(gone);
      } else {
        gone.fail(new RejectedException(REMOVED));
      }
      hosted.waitsForFolderOf(gone).ifPresent(this::open);
    }
    finishStop();
  }

  private void onStop(Command.Stop stop) {
    stopping.add(stop.done());
    for (var replica : hosted.all()) {
      switch (replica.stage()) {
        case RUNNING -> stop(replica);
        case RESUMING, QUEUED, CLOSED, WAITING, LEFT_OUT -> drop(replica);
        case OPENING, CLOSING, STOPPING, REMOVING -> {}
      }
    }
    finishStop();
  }

  /** Forgets a replica without an actor, because the node is stopping. */
  private void drop(ReplicaLifecycleState replica) {
    setup.registry().close(replica.id(), SHUTTING_DOWN);
    replica.enter(Stage.STOPPING);
    hosted.remove(replica.id());
  }

  private void finishStop() {
    if (!stopping.isEmpty() && running.isEmpty()) {
      stopping.forEach(done -> done.complete(null));
    }
  }
}
