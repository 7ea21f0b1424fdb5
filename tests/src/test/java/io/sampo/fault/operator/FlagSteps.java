package io.sampo.fault.operator;

import java.nio.file.Files;
import java.util.List;
import org.apache.commons.io.function.Uncheck;

/** The steps that restart peers with other flags. */
final class FlagSteps {
  private FlagSteps() {}

  /** Restarts any number of peers, with flags added or missing that must make no difference. */
  static void restart(Scene scene) {
    var dice = scene.dice();
    var some = dice.some(scene.deployment().machines(), scene.deployment().size());
    for (var machine : some) {
      scene.stop(machine);
      dice.some(List.of(StartFlag.URI, StartFlag.BOOTSTRAP), 2).forEach(machine::unset);
      dice.some(List.of(StartFlag.DISABLE_TELEMETRY, StartFlag.STACKTRACE), 2)
          .forEach(machine::set);
      machine.set(StartFlag.CONFIG_PATH, writeConfig(machine));
    }
    scene.check();
  }

  private static String writeConfig(Machine machine) {
    var file = machine.peer.process().folder().resolve("extra.yaml");
    return Uncheck.get(() -> Files.writeString(file, "log_level: INFO\n")).toString();
  }

  static void leaveReinit(Scene scene) {
    var machine = scene.anyMachine();
    scene.stop(machine);
    machine.set(StartFlag.REINIT);
    // Joining needs a majority of the others.
    if (scene.dice().oneIn(3) && scene.deployment().size() > 2) {
      machine.bootstrapFrom(scene.anyOther(machine));
    } else {
      machine.unset(StartFlag.BOOTSTRAP);
    }
    scene.start(machine);
    scene.check();
  }

  /** Restarts a peer with a snapshot, which may overwrite only points that have not changed. */
  static void leaveSnapshot(Scene scene) {
    var target = Target.REPLICATED;
    var layout = scene.deployment().layout(target.collection);
    var machine = scene.deployment().withId(layout.replicas().getFirst().peer()).orElseThrow();
    boolean ofNode = scene.dice().oneIn(2);
    var folder = scene.deployment().snapshots().resolve(ofNode ? "" : target.collection);
    var path = (ofNode ? "" : target.path()) + "/snapshots?wait=true";
    var name = scene.deployment().through(machine).call("POST", path, "");
    var file = folder.resolve(name.path("name").asText()).toString();
    scene.stop(machine);
    if (ofNode) {
      machine.set(StartFlag.STORAGE_SNAPSHOT, file);
    } else {
      machine.set(StartFlag.SNAPSHOT, file + ":" + target.collection);
    }
    if (scene.clients().isWriting()) {
      scene.start(machine);
    } else {
      machine.set(StartFlag.FORCE_SNAPSHOT);
      // A shard may lack points until its restore ends.
      scene.clients().update(_ -> scene.start(machine));
    }
    scene.check();
  }

  /** Starts a member without {@code cluster.enabled}, while its cluster runs or does not. */
  static void startStandalone(Scene scene) {
    var machine = scene.anyMachine();
    boolean isAlone = scene.dice().oneIn(3);
    (isAlone ? scene.deployment().machines() : List.of(machine)).forEach(scene::stop);
    machine.enableCluster(false);
    machine.setOutside(isAlone);
    scene.start(machine);
    scene.check();
    if (isAlone && !machine.hasExited()) {
      scene.stop(machine);
      machine.enableCluster(true);
      machine.setOutside(false);
      scene.deployment().start(scene.deployment().machines());
      scene.check();
    }
  }

  /**
   * Founds another cluster at a member's address, and restarts that member with it as {@code
   * --bootstrap}.
   */
  static void meetStranger(Scene scene) {
    var deployment = scene.deployment();
    var member = scene.anyMachine();
    scene.stop(member);
    var stranger = deployment.add();
    stranger.setOutside(true);
    stranger.peer.listenOn(member.peer.address());
    deployment.publishNames();
    scene.start(stranger);
    scene.check();
    member.peer.listenOn(deployment.newAddress());
    deployment.publishNames();
    member.bootstrapFrom(stranger);
    scene.start(member);
    scene.check();
    deployment.discard(stranger);
  }
}
