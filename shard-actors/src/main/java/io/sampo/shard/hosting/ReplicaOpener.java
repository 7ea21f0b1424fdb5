package io.sampo.shard.hosting;

import io.sampo.runtime.Futures;
import io.sampo.shard.actor.LocalReplicaAssignment;
import io.sampo.shard.codec.ReplicaStateCodec;
import io.sampo.shard.hosting.LocalReplicaManager.Command.Adopt;
import io.sampo.shard.hosting.LocalReplicaManager.Event;
import io.sampo.shard.hosting.ReplicaLifecycleState.Stage;
import io.sampo.shard.residency.ResidencyScheduler;
import io.sampo.storage.model.RejectedException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * Queues replicas for opening, and opens their engines in the background. Only the replica
 * manager's thread may use it.
 */
record ReplicaOpener(
    ActorContext<LocalReplicaManager.Command> context,
    LocalReplicaManager.Setup setup,
    ReplicaLifecycleTracker hosted,
    ResidencyScheduler scheduler,
    ReplicaRemover remover) {

  /** Queues the replica, or makes it wait if a deleted shard still uses its directory. */
  void request(ReplicaLifecycleState replica) {
    if (hosted.isFolderTaken(replica)) {
      replica.enter(Stage.WAITING);
    } else if (setup.recoveryMode().isPresent()) {
      remover.setAside(replica, setup.recoveryMode().get());
      replica.settle();
    } else {
      enqueue(replica, true);
    }
  }

  void enqueue(ReplicaLifecycleState replica, boolean isUrgent) {
    replica.enter(Stage.QUEUED);
    scheduler.enqueue(replica.id(), isUrgent);
  }

  /** Opens a replica whose turn has come. */
  void open(ReplicaLifecycleState replica) {
    open(replica, _ -> {});
  }

  /** Opens a replica that has just stopped on new files, without queueing. */
  void reopen(ReplicaLifecycleState replica, Adopt adopt) {
    replica.begin();
    replica.settled().whenComplete((_, failure) -> Futures.complete(adopt.done(), null, failure));
    scheduler.opens(replica.id());
    open(replica, desired -> swapFiles(desired, adopt));
  }

  /** Swaps the files while the replica is closed. Blocks. */
  private void swapFiles(LocalReplicaAssignment replica, Adopt adopt) {
    try {
      if (!adopt.wanted().getAsBoolean()) {
        throw RejectedException.precondition("the replica is not to be replaced any more");
      }
      long incarnation = setup.folders().adopt(replica, adopt.frozen(), ReplicaStateCodec::adopted);
      setup.registry().setIncarnation(replica.id(), incarnation);
    } catch (RuntimeException e) {
      adopt.done().completeExceptionally(e);
    }
  }

  private void open(ReplicaLifecycleState replica, Consumer<LocalReplicaAssignment> before) {
    replica.enter(Stage.OPENING);
    var _ = replica.applyConfig();
    var desired = replica.desired();
    context.pipeToSelf(
        CompletableFuture.supplyAsync(
            () -> {
              claim(desired);
              before.accept(desired);
              var engine =
                  setup.engines().openReplica(desired.id(), desired.folder(), desired.config());
              setup.engines().watchRepairs(desired.id().collection(), engine);
              setup.folders().opened(desired);
              return engine;
            },
            setup.opensOf().apply(desired.id())),
        (engine, failure) ->
            failure == null
                ? new Event.Opened(desired.id(), engine)
                : new Event.OpenFailed(desired.id(), failure));
  }

  /** Claims a replica's folder, and throws if its files have vanished or are outdated. Blocks. */
  private void claim(LocalReplicaAssignment replica) {
    var id = replica.id();
    setup.registry().setIncarnation(id, setup.folders().claim(replica));
    if (setup.registry().isSuperseded(id)) {
      throw setup.registry().superseded(id);
    }
  }
}
