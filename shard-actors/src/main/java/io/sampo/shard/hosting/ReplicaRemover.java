package io.sampo.shard.hosting;

import io.sampo.shard.handle.ReplicaStatus;
import io.sampo.shard.hosting.LocalReplicaManager.Event;
import io.sampo.shard.hosting.ReplicaLifecycleState.Stage;
import io.sampo.shard.residency.ResidencyScheduler;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.Rejection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.event.Level;

/**
 * Takes replicas without an actor out of service: until the next attempt to open them, until they
 * are recovered, or for good. It owns the timers of those attempts. Only the replica manager's
 * thread may use it.
 */
record ReplicaRemover(
    ActorContext<LocalReplicaManager.Command> context,
    TimerScheduler<LocalReplicaManager.Command> timers,
    LocalReplicaManager.Setup setup,
    ResidencyScheduler scheduler) {
  static final Rejection REMOVED = new Rejection.ShardUnavailable("the shard was removed");

  /**
   * Takes a replica that failed to open out of service, and retries if the cause may be transient.
   * As an exception, a replica that was already serving when the disk filled up keeps serving
   * reads.
   */
  void cannotOpen(ReplicaLifecycleState replica, Throwable cause) {
    var id = replica.id();
    var failure = new ReplicaOpenFailure(cause);
    context.getLog().debug("cannot open {}", replica.desired().folder(), cause);
    replica.failure(cause);
    var local = setup.registry().local(id);
    if (cause instanceof StorageException full
        && full.isDiskFull()
        && local != null
        && local.hasServed()) {
      local.failWaiting(full.failure().rejection());
      context.getLog().warn("cannot reopen {}: {}", replica.desired().folder(), failure.reason());
      retryLater(replica);
    } else {
      if (failure.mayBeTransient() || replica.isCleared()) {
        retryLater(replica);
      }
      setAside(replica, failure.message(id));
    }
    // Fail the waiting callers last, so that they find the replica already out of service.
    replica.fail(cause);
  }

  /**
   * Takes the replica out of service: it rejects all requests with {@code reason}. Its damaged
   * files are removed only when it is being recovered from a replica that responds, or a snapshot.
   */
  void setAside(ReplicaLifecycleState replica, String reason) {
    var desired = replica.desired();
    if (setup.registry().isSuperseded(desired.id())) {
      replica.undoClear(); // an empty replica is never superseded, so this cannot loop
    } else if (replica
        .failure()
        .filter(cause -> new ReplicaOpenFailure(cause).isSuperseded())
        .isPresent()) {
      context.getSelf().tell(new Event.Retry(desired.id())); // its files count again
    }
    if (setup.recoveryMode().isEmpty() && replica.mayClear()) {
      var check = setup.folders().isReplaceable(desired).toCompletableFuture();
      if (check.getNow(false)) {
        recreate(replica);
        return;
      }
      context.pipeToSelf(
          check, (result, failure) -> new Event.Checked(desired.id(), failure == null && result));
    }
    replica.enter(Stage.LEFT_OUT);
    var known = setup.registry().find(desired.id()).flatMap(ReplicaStatus::damage);
    if (!known.equals(Optional.of(reason))) {
      // A restore supersedes the other replicas of its shards, which is no fault.
      var level = setup.registry().isSuperseded(desired.id()) ? Level.INFO : Level.WARN;
      context.getLog().atLevel(level).log("Not opening replica {}: {}", desired.folder(), reason);
    }
    setup
        .registry()
        .setAside(
            desired.id(),
            new DamagedReplicaPlaceholder(desired.state(), reason, replica.isBlocked()));
  }

  /** Recreates a replica that is set aside if its files are replaceable, or else checks again. */
  void checked(ReplicaLifecycleState replica, boolean isReplaceable) {
    if (!replica.mayClear()) {
      return;
    }
    if (isReplaceable) {
      recreate(replica);
    } else {
      retryLater(replica);
      replica.enter(Stage.LEFT_OUT);
    }
  }

  private void recreate(ReplicaLifecycleState replica) {
    replica.clear();
    context.getLog().info("Recreating the replica in {}", replica.desired().folder());
    remove(replica);
  }

  void retryLater(ReplicaLifecycleState replica) {
    timers.startSingleTimer(replica.id(), new Event.Retry(replica.id()), replica.nextBackoff());
  }

  /** Unregisters the replica, and releases its folder. */
  void remove(ReplicaLifecycleState replica) {
    replica.enter(Stage.REMOVING);
    var desired = replica.desired();
    var id = desired.id();
    timers.cancel(id);
    scheduler.remove(id);
    setup.registry().remove(id, REMOVED);
    context.pipeToSelf(
        CompletableFuture.supplyAsync(
            () -> {
              setup.engines().forget(desired.folder());
              return setup.folders().release(desired);
            },
            setup.opensOf().apply(id)),
        (isEmpty, failure) -> new Event.Removed(id, failure == null && isEmpty, failure));
  }
}
