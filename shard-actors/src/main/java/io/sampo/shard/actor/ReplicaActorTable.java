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
 * The host's child actors, one per replica with an open engine. Commands for any other replica are
 * dropped. Confined to the host's thread.
 */
final class ReplicaActorTable {
  private static final String DISPATCHER = "sampo.replica-dispatcher";

  private record Running(LocalReplica replica, ActorRef<ShardReplica.Command> actor) {}

  private final ActorContext<ReplicaHost.Command> context;
  private final ReplicaHost.Setup setup;
  private final Function<ReplicaId, ReplicaHost.Command> ended;
  private final BiFunction<ReplicaId, Throwable, ReplicaHost.Command> replayFailed;
  private final Map<ReplicaId, Running> running = new HashMap<>();

  /**
   * Creates an empty set of actors.
   *
   * @param ended creates the host's message for an actor that has stopped, for any reason
   * @param replayFailed creates the host's message for an actor that cannot replay its WAL
   */
  ReplicaActorTable(
      ActorContext<ReplicaHost.Command> context,
      ReplicaHost.Setup setup,
      Function<ReplicaId, ReplicaHost.Command> ended,
      BiFunction<ReplicaId, Throwable, ReplicaHost.Command> replayFailed) {
    this.context = context;
    this.setup = setup;
    this.ended = ended;
    this.replayFailed = replayFailed;
  }

  /**
   * Starts the replica's actor on its engine.
   *
   * @param onFailure called on any thread when the engine fails or finds damage
   */
  void start(HostedReplica hosted, ShardEngine engine, Consumer<StorageFailure> onFailure) {
    var id = hosted.id();
    var folder = hosted.desired().folder();
    var replica =
        setup
            .registry()
            .serve(
                id,
                engine,
                new WalDeltaReader(setup.settings().history()),
                setup.opens(),
                new ApplyWorker.Setup(folder, setup.applies(), onFailure));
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

  /** Tells the replica its state as committed by Raft, and notifies waiters once it is logged. */
  void become(HostedReplica hosted, ReplicaState state) {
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

  /** Stops an actor that processes no commands because it cannot recover. */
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
