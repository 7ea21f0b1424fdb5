package io.sampo.fault.operator;

import java.util.List;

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
    var taken = other.address();
    other.listenOn(scene.dice().oneIn(2) ? taker.address() : deployment.newAddress());
    taker.listenOn(taken);
    // Until its name is right, no peer can reach the taker.
    scene.clients().update(PointLedger::beginPartition);
    deployment.launch(taker);
    deployment.awaitListening(taker);
    for (var machine : deployment.serving()) {
      scene.clients().readable(machine);
      // This makes the machine connect to every name.
      machine.send("GET", "/cluster/telemetry?timeout=2", "");
    }
    scene.journal().note("correct the names");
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
      machine.listenOn(deployment.newAddress());
    }
    deployment.publishNames();
    deployment.resetScripts();
    if (deployment.size() > 1) {
      moved.forEach(machine -> machine.bootstrapFrom(scene.anyOther(machine)));
    }
    deployment.start(moved);
    scene.check();
  }
}
