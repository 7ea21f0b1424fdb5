package io.sampo.shard.actor;

import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.shard.ShardEngine;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * Tracks the actor of each open replica on this peer. A command for a replica without an actor is
 * dropped. Only the LocalReplicaManager actor's thread may use this class.
 */
final class ReplicaActorRegistry {
  private static final String DISPATCHER = "sampo.replica-dispatcher";

  private record Running(LocalReplica replica, ActorRef<ShardReplica.Command> actor) {}

  private final ActorContext<LocalReplicaManager.Command> context;
  private final LocalReplicaManager.Setup setup;
  private final WalDeltaReader history;
  private final Function<ReplicaId, LocalReplicaManager.Command> ended;
  private final BiFunction<ReplicaId, Throwable, LocalReplicaManager.Command> replayFailed;
  private final Map<ReplicaId, Running> running = new HashMap<>();

  /**
   * Creates an empty set of actors.
   *
   * @param ended creates the host's message for an actor that has stopped, for any reason
   * @param replayFailed creates the host's message for an actor that cannot replay its WAL
   */
  ReplicaActorRegistry(
      ActorContext<LocalReplicaManager.Command> context,
      LocalReplicaManager.Setup setup,
      Function<ReplicaId, LocalReplicaManager.Command> ended,
      BiFunction<ReplicaId, Throwable, LocalReplicaManager.Command> replayFailed) {
    this.context = context;
    this.setup = setup;
    this.history = new WalDeltaReader(setup.settings().history());
    this.ended = ended;
    this.replayFailed = replayFailed;
  }

  /**
   * Starts the replica's actor on its engine.
   *
   * @param onFailure called on any thread when the engine fails or finds damage
   */
  void start(ReplicaLifecycleState hosted, ShardEngine engine, Consumer<StorageFailure> onFailure) {
    var id = hosted.id();
    var folder = hosted.desired().folder();
    var replica =
        setup
            .registry()
            .serve(
                id,
                engine,
                history,
                setup.opens(),
                new WalApplyWorker.Setup(folder, setup.applies(), onFailure));
    engine.onDamage(onFailure);
    if (hosted.desired().alone()) {
      replica.markCaughtUp();
    }
    replica
        .active()
        .exceptionally(
            failure -> {
              var why = new StorageFailure.Lost(folder, String.valueOf(failure.getMessage()));
              hosted.fail(new StorageException(why, failure));
              return null;
            });
    var host = context.getSelf();
    var actor =
        context.spawn(
            ShardReplica.create(
                replica,
                setup.settings(),
                hosted.mayRestartEmpty(),
                why -> host.tell(replayFailed.apply(id, why))),
            "replica-" + id.collection() + "-" + id.shard() + "-" + hosted.failures(),
            DispatcherSelector.fromConfig(DISPATCHER));
    running.put(id, new Running(replica, actor));
    context.watchWith(actor, ended.apply(id));
    become(hosted, hosted.desired().state());
  }

  /** Puts a replica into service without an actor. */
  void startClosed(ReplicaLifecycleState hosted, ReplicaSummary summary) {
    setup.registry().serveClosed(hosted.desired(), summary, history, setup.opens());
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
    var known = running.get(id);
    if (known != null) {
      known.replica().markCaughtUp();
    }
  }

  void configure(ReplicaId id, CollectionConfig config) {
    var known = running.get(id);
    if (known != null) {
      known.replica().configure(config);
    }
  }

  /** Makes the replica compare its schema with the catalog's. */
  void reconcile(ReplicaId id) {
    var known = running.get(id);
    if (known != null && known.replica().isOutdated()) {
      known.replica().drain();
    }
  }

  /** Flushes and stops the actor. Updates wait until it is started again. */
  void pause(ReplicaId id) {
    var known = running.get(id);
    if (known != null) {
      known.replica().pause();
      stop(id);
    }
  }

  /** Flushes and stops the actor. */
  void stop(ReplicaId id) {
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
    var known = running.get(id);
    if (known != null) {
      context.stop(known.actor());
    }
  }

  private void tell(ReplicaId id, ShardReplica.Command command) {
    var known = running.get(id);
    if (known != null) {
      known.actor().tell(command);
    }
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
