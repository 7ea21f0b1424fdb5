package io.sampo.fault.operator;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/** The steps that give peers other IP addresses and host names. */
final class AddressSteps {
  private AddressSteps() {}

  /** Restarts a peer on another's IP address, while the name service still has the old ones. */
  static void takeAddress(Scene scene) {
    var deployment = scene.deployment();
    var taker = scene.anyMachine();
    var other = scene.anyOther(taker);
    scene.stop(taker);
    scene.stop(other);
    var taken = other.peer.address();
    other.peer.listenOn(scene.dice().oneIn(2) ? taker.peer.address() : deployment.newAddress());
    taker.peer.listenOn(taken);
    // Until its name is right, no peer can reach the taker.
    scene.clients().update(PointLedger::beginPartition);
    deployment.launch(taker);
    deployment.awaitListening(taker);
    for (var machine : deployment.serving()) {
      scene.clients().readable(machine);
      // This makes the machine connect to every name.
      machine.get("/cluster/telemetry?timeout=2");
    }
    scene.deployment().note("correct the names");
    deployment.publishNames();
    scene.start(other);
    scene.check();
  }

  /** Gives one peer or all of them a new URI. Each bootstraps from another's present URI. */
  static void rename(Scene scene) {
    var deployment = scene.deployment();
    var moved = scene.dice().oneIn(2) ? deployment.machines() : List.of(scene.anyMachine());
    for (var machine : moved) {
      scene.stop(machine);
      machine.rename(deployment.newName());
      machine.peer.listenOn(deployment.newAddress());
    }
    deployment.publishNames();
    deployment.resetScripts();
    var bootstraps = new HashMap<Machine, Machine>();
    if (deployment.size() > 1) {
      moved.forEach(machine -> bootstraps.put(machine, scene.anyOther(machine)));
    }
    bootstraps.forEach(Machine::bootstrapFrom);
    deployment.start(moved);
    if (!connectsAll(bootstraps)) {
      giveAllOneBootstrap(scene);
    }
    scene.check();
  }

  /** Returns false if the moved peers form groups that know no address of each other. */
  private static boolean connectsAll(Map<Machine, Machine> bootstraps) {
    var reached = new HashSet<>(bootstraps.keySet().stream().limit(1).toList());
    for (int pass = 0; pass < bootstraps.size(); pass++) {
      bootstraps.forEach((machine, bootstrap) -> {
        if (reached.contains(machine) || reached.contains(bootstrap)) {
          reached.addAll(List.of(machine, bootstrap));
        }
      });
    }
    return reached.containsAll(bootstraps.keySet());
  }

  /** Follows the advice that a peer logs while it cannot register its new URI. */
  private static void giveAllOneBootstrap(Scene scene) {
    var deployment = scene.deployment();
    Breach.STUCK.unlessEventually(
        "no peer says how the moved peers find each other",
        () ->
            deployment.machines().stream()
                .anyMatch(machine -> machine.peer.logs("give them the same --bootstrap")));
    deployment.resetScripts();
    deployment.machines().forEach(scene::stop);
    deployment.start(deployment.machines());
  }
}
