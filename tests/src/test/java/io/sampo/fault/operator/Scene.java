package io.sampo.fault.operator;

import io.sampo.harness.Dice;
import java.util.List;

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
