package io.sampo.fault.operator;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The peers that a fault strikes. */
enum Victim {
  /** A peer that neither leads Raft nor hosts the coordinator. */
  FOLLOWER,
  LEADER,
  /** The coordinator's host, which may also be the leader. */
  COORDINATOR,
  ALL;

  /** Waits until there are a leader and a coordinator, and returns the machines in this role. */
  List<Machine> find(Scene scene) {
    var found = new ArrayList<Machine>();
    Breach.STUCK.unlessEventually(
        "there is no leader or no coordinator", () -> found.addAll(findNow(scene)));
    return found;
  }

  private List<Machine> findNow(Scene scene) {
    var deployment = scene.deployment();
    var overview = deployment.read("/cluster/overview");
    var leader = deployment.withId(overview.path("leader").asLong());
    var coordinator = deployment.withId(overview.path("coordinator").asLong());
    if (leader.isEmpty() || coordinator.isEmpty()) {
      return List.of();
    }
    var followers =
        deployment.others(leader.get()).stream()
            .filter(machine -> !coordinator.equals(Optional.of(machine)))
            .toList();
    return switch (this) {
      case FOLLOWER -> List.of(scene.dice().pick(followers));
      case LEADER -> List.of(leader.get());
      case COORDINATOR -> List.of(coordinator.get());
      case ALL -> deployment.machines();
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
