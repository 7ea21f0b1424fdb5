package io.sampo.shard.hosting;

import io.sampo.shard.actor.LocalReplica;
import io.sampo.shard.actor.ReplicaHost;
import io.sampo.shard.actor.ShardReplica;
import io.sampo.shard.hosting.LocalReplicaManager.Event;
import io.sampo.shard.hosting.ReplicaLifecycleState.Stage;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.residency.ReplicaSummary;
import io.sampo.shard.wal.WalApplyWorker;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.shard.ShardEngine;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * Tracks the actor of each open replica on this peer. A command for a replica without an actor is
 * dropped. Only the LocalReplicaManager actor's thread may use this class.
 */
final class ReplicaActorRegistry {
  static final Rejection CLOSING = new Rejection.ShardUnavailable("the shard is closing");

  private static final String DISPATCHER = "sampo.replica-dispatcher";

  private record Running(LocalReplica replica, ActorRef<ShardReplica.Command> actor) {}

  private final ActorContext<LocalReplicaManager.Command> context;
  private final LocalReplicaManager.Setup setup;
  private final LocalReplica.Dependencies dependencies;
  private final Map<ReplicaId, Running> running = new HashMap<>();

  ReplicaActorRegistry(
      ActorContext<LocalReplicaManager.Command> context,
      LocalReplicaManager.Setup setup,
      ReplicaHost host) {
    this.context = context;
    this.setup = setup;
    this.dependencies =
        setup
            .registry()
            .dependencies(host, setup.reads(), setup.settings().history(), setup.opens());
  }

  /** Starts the replica's actor on its engine. */
  void start(ReplicaLifecycleState hosted, ShardEngine engine) {
    var id = hosted.id();
    var folder = hosted.desired().folder();
    var host = context.getSelf();
    Consumer<StorageFailure> onFailure = cause -> host.tell(new Event.Failed(id, cause));
    var applying =
        new WalApplyWorker.Setup(
            folder,
            setup.smallApplies(),
            setup.appliesOf().apply(id),
            setup.ownAppliesOf().apply(id),
            onFailure);
    var replica = setup.registry().serve(id, engine, applying, dependencies);
    engine.onDamage(onFailure);
    if (hosted.desired().alone()) {
      replica.freshness().markCaughtUp();
    }
    replica
        .active()
        .exceptionally(failure -> {
          var reason = new StorageFailure.Unavailable(folder, String.valueOf(failure.getMessage()));
          hosted.fail(hosted.failure().orElseGet(() -> new StorageException(reason, failure)));
          return null;
        });
    var actor =
        context.spawn(
            ShardReplica.create(
                replica,
                setup.settings(),
                hosted.mayRestartEmpty(),
                cause -> host.tell(new Event.ReplayFailed(id, cause))),
            "replica-" + id.collection() + "-" + id.shard() + "-" + hosted.failures(),
            DispatcherSelector.fromConfig(DISPATCHER));
    running.put(id, new Running(replica, actor));
    context.watchWith(actor, new Event.Ended(id));
    become(hosted, hosted.desired().state());
  }

  /** Puts a replica into service without an actor. */
  void startClosed(ReplicaLifecycleState hosted, ReplicaSummary summary) {
    setup.registry().serveClosed(hosted.desired(), summary, dependencies);
  }

  /**
   * Sends the replica's actor a state that Raft has committed. Waiting callers are notified when
   * the state change is in the replica's WAL.
   */
  void become(ReplicaLifecycleState hosted, ReplicaState state) {
    var done = new CompletableFuture<ReplicaState>();
    done.thenRun(hosted::settle);
    tell(hosted.id(), new ShardReplica.Command.Become(state, done));
  }

  void markCaughtUp(ReplicaId id) {
    ifRunning(id, known -> known.replica().freshness().markCaughtUp());
  }

  /** Applies changed collection settings to the replica's engine. */
  void configure(ReplicaLifecycleState hosted) {
    if (hosted.applyConfig()) {
      ifRunning(
          hosted.id(), known -> known.replica().engine().configure(hosted.desired().config()));
    }
  }

  /** Makes the replica compare its schema with the catalog's. */
  void reconcile(ReplicaId id) {
    ifRunning(id, known -> known.replica().reconcile());
  }

  /** Flushes and stops the actor. Updates wait until it is started again. */
  void pause(ReplicaId id) {
    ifRunning(id, known -> known.replica().pause());
    stop(id);
  }

  /** Rejects further requests and stops the actor, after a flush if it is still wanted. */
  void close(ReplicaLifecycleState hosted) {
    hosted.enter(Stage.STOPPING);
    setup.registry().close(hosted.id(), CLOSING);
    if (hosted.isWanted()) {
      stop(hosted.id());
    } else {
      abandon(hosted.id());
    }
  }

  private void stop(ReplicaId id) {
    tell(id, new ShardReplica.Command.Stop(new CompletableFuture<>()));
  }

  /** Stops the actor without a flush. */
  void abandon(ReplicaId id) {
    tell(id, new ShardReplica.Command.Abandon());
  }

  /**
   * Forcibly stops an actor whose WAL replay has failed. Such an actor would not process a stop
   * command.
   */
  void kill(ReplicaId id) {
    ifRunning(id, known -> context.stop(known.actor()));
  }

  private void ifRunning(ReplicaId id, Consumer<Running> action) {
    var known = running.get(id);
    if (known != null) {
      action.accept(known);
    }
  }

  private void tell(ReplicaId id, ShardReplica.Command command) {
    ifRunning(id, known -> known.actor().tell(command));
  }

  /** Removes a replica whose actor has stopped and whose engine is closed. */
  void remove(ReplicaId id) {
    var known = running.remove(id);
    if (known != null) {
      known.replica().ended();
    }
  }

  /** Returns true if all engines are closed. */
  boolean isEmpty() {
    return running.isEmpty();
  }
}
