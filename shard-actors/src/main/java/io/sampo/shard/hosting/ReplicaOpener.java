package io.sampo.shard.hosting;

import io.sampo.shard.actor.LocalReplicaAssignment;
import io.sampo.shard.hosting.LocalReplicaManager.Event;
import io.sampo.shard.hosting.ReplicaLifecycleState.Stage;
import io.sampo.shard.residency.ResidencyScheduler;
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
  void reopen(ReplicaLifecycleState replica, ReplicaFileSwapRequest swap) {
    var id = replica.id();
    replica.begin();
    swap.end(replica.settled());
    scheduler.opens(id);
    open(replica, desired -> swap.swapFiles(setup, desired));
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
