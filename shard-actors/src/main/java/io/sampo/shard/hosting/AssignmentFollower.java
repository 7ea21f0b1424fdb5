package io.sampo.shard.hosting;

import io.sampo.shard.actor.LocalReplicaAssignment;
import io.sampo.shard.handle.ReplicaStatus;
import io.sampo.shard.hosting.ReplicaLifecycleState.Stage;
import java.util.ArrayList;
import java.util.Objects;

/**
 * Applies the assignments of the committed metadata to this peer's replicas, according to the stage
 * that each is in. Only the replica manager's thread may use it.
 */
final class AssignmentFollower {
  private final LocalReplicaManager.Setup setup;
  private final ReplicaLifecycleTracker hosted;
  private final ReplicaActorRegistry running;
  private final ResidencyController residency;
  private final ReplicaOpener opener;
  private final ReplicaRemover remover;

  /** True until the first assignments arrive, which are those of the stored replicas. */
  private boolean isStarting = true;

  AssignmentFollower(
      LocalReplicaManager.Setup setup,
      ReplicaLifecycleTracker hosted,
      ReplicaActorRegistry running,
      ResidencyController residency,
      ReplicaOpener opener,
      ReplicaRemover remover) {
    this.setup = setup;
    this.hosted = hosted;
    this.running = running;
    this.residency = residency;
    this.opener = opener;
    this.remover = remover;
  }

  void follow(LocalReplicaManager.Command.SetDesired want) {
    var stored = new ArrayList<ReplicaLifecycleState>();
    for (var desired : want.replicas()) {
      var replica = hosted.get(desired.id());
      if (replica == null) {
        replica = new ReplicaLifecycleState(desired);
        hosted.add(replica);
        if (isStarting && setup.recoveryMode().isEmpty() && !hosted.isFolderTaken(replica)) {
          stored.add(replica);
        } else {
          opener.request(replica);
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
    hosted.whenSettled(wanted).whenComplete((_, _) -> want.outcome().complete(null));
  }

  private void update(ReplicaLifecycleState replica, LocalReplicaAssignment desired) {
    var before = replica.desired();
    replica.desired(desired);
    if (replica.stage() == Stage.LEFT_OUT) {
      var reason = setup.registry().find(desired.id()).flatMap(ReplicaStatus::damage).orElse("");
      remover.setAside(replica, reason);
      return;
    }
    if (replica.stage() != Stage.RUNNING) {
      residency.update(replica);
      return;
    }
    if (setup.registry().isSuperseded(desired.id())) {
      replica.enter(Stage.STOPPING);
      replica.failure(setup.registry().superseded(desired.id()));
      running.abandon(desired.id());
      return;
    }
    if (desired.alone()) {
      running.markCaughtUp(desired.id());
    }
    running.configure(replica);
    running.reconcile(desired.id());
    if (before.state() != desired.state()) {
      running.become(replica, desired.state());
    }
  }

  /**
   * Makes the replica compare its schema with the catalog's, or sets it aside if it is rolled back.
   */
  void reconcile(ReplicaLifecycleState replica) {
    if (replica.isWanted() && setup.registry().isRolledBack(replica.id())) {
      update(replica, replica.desired());
    } else if (replica.stage() == Stage.RUNNING) {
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
      case RUNNING -> running.close(replica);
      case RESUMING, QUEUED, CLOSED, WAITING, LEFT_OUT -> remover.remove(replica);
      case OPENING, CLOSING, STOPPING, HELD, REMOVING -> {}
    }
  }
}
