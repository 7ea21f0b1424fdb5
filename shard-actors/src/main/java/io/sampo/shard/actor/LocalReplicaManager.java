package io.sampo.shard.actor;

import io.sampo.shard.actor.ReplicaLifecycleState.Stage;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.port.EngineFactory;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.shard.FutureExceptionUnwrapper;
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
import org.apache.pekko.actor.typed.Behavior;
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
 * have vanished, or belong to an earlier incarnation of its shard. {@link ReplicaLifecycleState}
 * tracks the lifecycle of one replica, and {@link ReplicaActorRegistry} holds the actors.
 *
 * <pre>
 * wanted -> opening -> running -> (engine failed) -> stopping -> opening ...
 *              |          \-> (unwanted) -> stopping -> removed
 *              \-> set aside -> (recovery begins) -> removed -> opening ...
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

  private sealed interface Private extends Command
      permits Opened, OpenFailed, Failed, ReplayFailed, Ended, Closed, Removed, Retry {}

  /**
   * The dependencies of the actor that manages this peer's replicas.
   *
   * @param recoveryMode if present, the reason why no replica is opened
   */
  public record Setup(
      EngineFactory engines,
      ReplicaRegistry registry,
      ReplicaSettings settings,
      Optional<String> recoveryMode,
      Executor opens,
      Executor applies) {}

  private final TimerScheduler<Command> timers;
  private final Setup setup;
  private final ReplicaLifecycleTracker hosted = new ReplicaLifecycleTracker();
  private final ReplicaActorRegistry running;
  private final List<CompletableFuture<Void>> stopping = new ArrayList<>();

  public static Behavior<Command> create(Setup setup) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new LocalReplicaManager(context, timers, setup)));
  }

  private LocalReplicaManager(
      ActorContext<Command> context, TimerScheduler<Command> timers, Setup setup) {
    super(context);
    this.timers = timers;
    this.setup = setup;
    this.running = new ReplicaActorRegistry(context, setup, Ended::new, ReplayFailed::new);
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Command.SetDesired.class, this::onWant)
        .onMessage(Command.Await.class, this::onAwait)
        .onMessage(Command.Adopt.class, this::onAdopt)
        .onMessage(Opened.class, this::onOpened)
        .onMessage(OpenFailed.class, this::onOpenFailed)
        .onMessage(Failed.class, this::onFailed)
        .onMessage(ReplayFailed.class, this::onReplayFailed)
        .onMessage(Ended.class, this::onEnded)
        .onMessage(Closed.class, this::onClosed)
        .onMessage(Removed.class, this::onRemoved)
        .onMessage(Retry.class, this::onRetry)
        .onMessage(Command.Stop.class, this::onStop)
        .build();
  }

  private Behavior<Command> onWant(Command.SetDesired want) {
    for (var desired : want.replicas()) {
      var replica = hosted.get(desired.id());
      if (replica == null) {
        replica = new ReplicaLifecycleState(desired);
        hosted.add(replica);
        open(replica);
      } else if (replica.isWanted()) {
        update(replica, desired);
      } else {
        replica.reassign(desired);
      }
    }
    var wanted = want.replicas().stream().map(LocalReplicaAssignment::id).toList();
    want.removed().stream().map(hosted::get).filter(Objects::nonNull).forEach(this::unassign);
    hosted.whenSettledOrFailed(wanted, want.outcome());
    return this;
  }

  private Behavior<Command> onAwait(Command.Await await) {
    hosted.whenSettled(await.replicas(), await.settled());
    return this;
  }

  private Behavior<Command> onAdopt(Command.Adopt adopt) {
    var replica = hosted.get(adopt.id());
    var adoption = new ReplicaFileSwapRequest(adopt.frozen(), adopt.wanted(), adopt.done());
    if (replica == null || replica.stage() != Stage.RUNNING || !stopping.isEmpty()) {
      adoption.cancel();
    } else {
      replica.adopt(adoption);
      running.pause(adopt.id());
    }
    return this;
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
    if (!before.config().equals(desired.config())) {
      running.configure(desired.id(), desired.config());
    }
    if (before.state() != desired.state()) {
      running.become(replica, desired.state());
    }
  }

  private void unassign(ReplicaLifecycleState replica) {
    if (!replica.unassign()) {
      return;
    }
    switch (replica.stage()) {
      case RUNNING -> stop(replica);
      case WAITING, LEFT_OUT -> remove(replica);
      case OPENING, STOPPING, REMOVING -> {}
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
    open(replica, _ -> {});
  }

  private void open(ReplicaLifecycleState replica, Consumer<Path> before) {
    replica.enter(Stage.OPENING);
    var desired = replica.desired();
    getContext()
        .pipeToSelf(
            CompletableFuture.supplyAsync(
                () -> {
                  claim(desired);
                  before.accept(desired.folder());
                  var engine = setup.engines().open(desired.folder(), desired.config());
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
      getContext().getLog().warn("Not opening replica {}: {}", desired.folder(), why);
    }
    setup.registry().setAside(desired.id(), new DamagedReplicaPlaceholder(desired.state(), why));
  }

  private Behavior<Command> onOpened(Opened opened) {
    var id = opened.id();
    var replica = hosted.get(id);
    boolean isWanted = replica != null && replica.isWanted() && stopping.isEmpty();
    if (replica != null && isWanted && !setup.registry().isSuperseded(id)) {
      replica.enter(Stage.RUNNING);
      replica.failure(null);
      var self = getContext().getSelf();
      running.start(replica, opened.engine(), why -> self.tell(new Failed(id, why)));
      return this;
    }
    opened.engine().close();
    if (replica != null && isWanted) {
      cannotOpen(replica, superseded());
    } else if (replica != null && !replica.isWanted()) {
      remove(replica);
    } else {
      finishStop();
    }
    return this;
  }

  private Behavior<Command> onOpenFailed(OpenFailed failed) {
    var replica = hosted.get(failed.id());
    if (replica == null) {
      return this;
    }
    if (!replica.isWanted()) {
      replica.fail(failed.why());
      remove(replica);
    } else if (stopping.isEmpty()) {
      cannotOpen(replica, FutureExceptionUnwrapper.cause(failed.why()));
    }
    return this;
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

  private Behavior<Command> onReplayFailed(ReplayFailed failed) {
    var replica = hosted.get(failed.id());
    // Pekko signals the failure a second time, wrapped in an exception of its own.
    if (replica != null && replica.failure().isEmpty()) {
      replica.failure(failed.why());
      running.kill(failed.id());
    }
    return this;
  }

  private Behavior<Command> onFailed(Failed failed) {
    var replica = hosted.get(failed.id());
    if (replica != null && replica.stage() == Stage.RUNNING) {
      getContext()
          .getLog()
          .warn("Reopening {}: {}", replica.desired().folder(), failed.why().describe());
      replica.enter(Stage.STOPPING);
      running.abandon(failed.id());
    }
    return this;
  }

  private void stop(ReplicaLifecycleState replica) {
    var id = replica.id();
    replica.enter(Stage.STOPPING);
    setup.registry().close(id, new Rejection.ShardUnavailable("the shard is closing"));
    if (replica.isWanted()) {
      running.stop(id);
    } else {
      running.abandon(id);
    }
  }

  private Behavior<Command> onEnded(Ended ended) {
    var id = ended.id();
    getContext().pipeToSelf(setup.registry().closeEngine(id), (_, _) -> new Closed(id));
    return this;
  }

  private Behavior<Command> onClosed(Closed closed) {
    running.remove(closed.id());
    var replica = hosted.get(closed.id());
    var adoption =
        replica == null ? Optional.<ReplicaFileSwapRequest>empty() : replica.takeFileSwapRequest();
    if (replica != null && adoption.isPresent() && replica.isWanted() && stopping.isEmpty()) {
      replica.begin();
      adoption.get().end(replica.settled());
      open(
          replica,
          folder -> {
            adoption.get().swapFiles(setup.engines(), folder);
            setup
                .registry()
                .setIncarnation(closed.id(), setup.engines().renew(closed.id(), folder));
          });
      return this;
    }
    adoption.ifPresent(ReplicaFileSwapRequest::cancel);
    if (replica == null) {
      finishStop();
    } else if (!replica.isWanted()) {
      remove(replica);
    } else if (!stopping.isEmpty()) {
      hosted.remove(closed.id());
      finishStop();
    } else if (replica.failure().isPresent()) {
      cannotOpen(replica, replica.failure().get());
    } else if (replica.stage() == Stage.RUNNING) {
      cannotOpen(replica, new IllegalStateException("its actor stopped unexpectedly"));
    } else {
      pause(replica);
    }
    return this;
  }

  private void pause(ReplicaLifecycleState replica) {
    timers.startSingleTimer(replica.id(), new Retry(replica.id()), replica.nextBackoff());
  }

  private Behavior<Command> onRetry(Retry retry) {
    var replica = hosted.get(retry.id());
    if (replica != null
        && (replica.stage() == Stage.WAITING || replica.stage() == Stage.LEFT_OUT)
        && stopping.isEmpty()) {
      replica.retry();
      open(replica);
    }
    return this;
  }

  private void remove(ReplicaLifecycleState replica) {
    replica.enter(Stage.REMOVING);
    var id = replica.id();
    timers.cancel(id);
    setup.registry().remove(id, new Rejection.ShardUnavailable("the shard was removed"));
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

  private Behavior<Command> onRemoved(Removed removed) {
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
      }
      hosted.waitsForFolderOf(gone).ifPresent(this::open);
    }
    finishStop();
    return this;
  }

  private Behavior<Command> onStop(Command.Stop stop) {
    stopping.add(stop.done());
    for (var replica : hosted.all()) {
      switch (replica.stage()) {
        case RUNNING -> stop(replica);
        case WAITING, LEFT_OUT -> hosted.remove(replica.id());
        case OPENING, STOPPING, REMOVING -> {}
      }
    }
    finishStop();
    return this;
  }

  private void finishStop() {
    if (!stopping.isEmpty() && running.isEmpty()) {
      stopping.forEach(done -> done.complete(null));
    }
  }
}
