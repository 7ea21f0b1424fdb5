package io.sampo.fault.operator;

import io.sampo.cluster.api.upkeep.Cause;
import io.sampo.harness.Violation;
import io.sampo.harness.Waits;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** One fault on some machines, from its injection until they have returned by themselves. */
final class Sickness {
  final PeerFault fault;
  final List<Machine> sick;
  final List<Machine> healthy;
  private final Scene scene;

  Sickness(Scene scene, PeerFault fault, List<Machine> sick) {
    this.scene = scene;
    this.fault = fault;
    this.sick = List.copyOf(sick);
    this.healthy = scene.deployment().machines().stream().filter(it -> !sick.contains(it)).toList();
  }

  /** Injects the fault, runs an action, heals the fault and waits for the peers' return. */
  void during(Runnable action) {
    var clients = scene.clients();
    clients.setCutOff(fault.effect.partitions() ? sick : List.of());
    var cures = new ArrayList<Runnable>();
    Runnable begin = () -> sick.forEach(machine -> cures.add(fault.begin(scene, machine)));
    scene.deployment().note("%s begins on %s", fault, sick);
    if (healthy.isEmpty()) {
      clients.update(_ -> begin.run()); // no write may find only some of them sick
    } else {
      begin.run();
    }
    action.run();
    scene.deployment().note("%s ends", fault);
    cures.forEach(Runnable::run);
    await(Breach.STUCK, "the peers have returned", this::obstacleToReturn);
    clients.setCutOff(List.of());
  }

  /** Waits until there is no complaint. No peer may exit meanwhile, and no read be stale. */
  void await(Breach kind, String goal, Supplier<Optional<String>> complaint) {
    kind.ifLasting(() -> {
      scene.clients().requireNoViolation();
      for (var machine : scene.deployment().machines()) {
        if (machine.hasExited()) {
          throw new Violation(Breach.STUCK, machine + " has exited:\n" + machine.lastWords());
        }
      }
      return complaint.get().map(text -> "waiting until %s: %s".formatted(goal, text));
    });
    scene.deployment().note("%s", goal);
  }

  /**
   * A peer that hears no other, and whose connections are refused, sees just what a stop causes.
   */
  private Cause cause() {
    return fault == PeerFault.PORT_BLOCKED && healthy.isEmpty() ? Cause.PEER_DOWN : fault.cause;
  }

  /** Returns what is wrong, unless the findings name the sick peers and the cause. */
  Optional<String> missingIn(Findings findings) {
    var named = findings.peersWith(cause());
    var ids = sick.stream().map(machine -> machine.id().orElseThrow()).toList();
    // A failed link has two ends, and a peer cannot see the links between the others.
    boolean isNamed =
        fault.effect.partitions()
            ? ids.stream().anyMatch(named::contains)
            : named.size() == ids.size() && named.containsAll(ids);
    return Waits.unless(isNamed, "expected %s of %s, but got %s".formatted(cause(), ids, findings));
  }

  private Optional<String> obstacleToReturn() {
    var all = scene.deployment().machines();
    return Deployment.first(
            all, it -> Waits.unless(it.serves(), it + " is not ready").or(it::unsettled))
        .or(() -> Deployment.first(all, this::traceOn));
  }

  private Optional<String> traceOn(Machine machine) {
    var findings = Findings.ofIssues(machine);
    if (!findings.peersWith(cause()).isEmpty()) {
      return Optional.of("%s still has %s".formatted(machine, findings));
    }
    return Stream.of(Target.values())
        .filter(target -> !scene.clients().isComplete(machine, target))
        .map(target -> "%s lacks points of %s".formatted(machine, target))
        .findFirst();
  }
}
