package io.sampo.fault.operator;

import io.sampo.harness.Dice;
import io.sampo.harness.Layout;
import java.util.List;
import java.util.Optional;

/** What one step works with. */
record Scene(Deployment deployment, Clients clients, Checks checks, Losses losses, Dice dice) {

  Machine anyMachine() {
    return dice.pick(deployment.machines());
  }

  Machine anyOther(Machine machine) {
    return dice.pick(deployment.others(machine));
  }

  /** Stops a machine by SIGTERM or by SIGKILL. */
  void stop(Machine machine) {
    stop(machine, dice.oneIn(3));
  }

  void kill(Machine machine) {
    stop(machine, false);
  }

  private void stop(Machine machine, boolean gracefully) {
    long left = deployment.others(machine).stream().filter(Machine::isInside).count();
    if (left <= deployment.size() / 2) {
      // The consistency model treats peers without a majority as partitioned.
      clients.update(PointLedger::beginPartition);
    }
    deployment.stop(machine, gracefully);
  }

  void start(Machine machine) {
    deployment.start(List.of(machine));
  }

  void restart(Machine machine) {
    stop(machine);
    start(machine);
  }

  /** Adds machines that join through random members. */
  void grow(int count) {
    var members = deployment.machines();
    for (int i = 0; i < count; i++) {
      deployment.add().bootstrapFrom(dice.pick(members));
    }
    deployment.start(List.copyOf(deployment.machines().subList(members.size(), deployment.size())));
  }

  /** Asks once for a move, and does not wait for its end. */
  void startMove(String collection, Layout.Replica replica, Machine target) {
    var outcome =
        target.send(
            Layout.command(collection, "move_shard", replica.to(target.id().orElseThrow())));
    deployment.note("move %s of %s to %s: %s", replica, collection, target, outcome);
  }

  /** Waits until every peer sees all replicas in sync and no transfer, and returns that layout. */
  Layout awaitRest(String collection) {
    var all = deployment.machines();
    Breach.STUCK.ifLasting(
        () -> Deployment.first(all, it -> it.layoutUnless(collection, Layout::isSettled)));
    return deployment.layout(collection);
  }

  /** Scene away the shards of which a machine has the only replica. */
  void evacuate(Machine machine) {
    var ids = List.of(machine.id().orElseThrow());
    var target = anyOther(machine);
    for (var collection : Target.COLLECTIONS) {
      Breach.STUCK.ifLasting(() -> {
        var layout = awaitRest(collection);
        var sole =
            layout.replicas().stream()
                .filter(replica -> !layout.survivesLossOf(ids, replica.shard()))
                .toList();
        sole.forEach(replica -> startMove(collection, replica, target));
        return Optional.of("%s of %s do not move".formatted(sole, collection))
            .filter(_ -> !sole.isEmpty());
      });
    }
  }

  void check() {
    deployment.note("check");
    checks.duringFault(dice);
  }

  /** Does what Sampo advises until the cluster is healthy, and checks that it has everything. */
  void recover() {
    new Recovery(this).run();
    checks.afterRecovery();
    deployment.resetScripts();
  }
}
