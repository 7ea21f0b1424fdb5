package io.sampo.shard.hosting;

import io.sampo.shard.actor.LocalReplicaAssignment;
import io.sampo.shard.hosting.LocalReplicaManager.Event;
import io.sampo.shard.hosting.ReplicaLifecycleState.Stage;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.residency.ResidencyScheduler;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import java.nio.file.Path;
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
    open(
        replica,
        folder -> {
          swap.swapFiles(setup.engines(), folder);
          setup.registry().setIncarnation(id, setup.engines().renew(id, folder));
        });
  }

  private void open(ReplicaLifecycleState replica, Consumer<Path> before) {
    replica.enter(Stage.OPENING);
    var _ = replica.applyConfig();
    var desired = replica.desired();
    context.pipeToSelf(
        CompletableFuture.supplyAsync(
            () -> {
              claim(desired);
              before.accept(desired.folder());
              var engine = setup.engines().open(desired.folder(), desired.config());
              setup.engines().watchRepairs(desired.id().collection(), engine);
              setup.engines().remember(desired.id());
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
    var engines = setup.engines();
    engines.claim(replica.folder(), id.collection());
    if (replica.state() != ReplicaState.INITIALIZING && engines.hasVanished(id, replica.folder())) {
      throw new StorageException(
          new StorageFailure.Lost(
              replica.folder(),
              "the shard's files have vanished: there is no " + ShardSnapshotFileEntry.MANIFEST));
    }
    engines.checkRollback(id, replica.folder());
    setup.registry().setIncarnation(id, engines.incarnation(id, replica.folder()));
    if (setup.registry().isSuperseded(id)) {
      throw setup.registry().superseded(id);
    }
  }
}
