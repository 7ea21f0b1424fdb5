package io.sampo.fault.operator;

import java.util.List;

/** The steps that lose, copy and confuse volumes. */
final class VolumeSteps {
  private VolumeSteps() {}

  /** Restarts a peer on an empty volume, sometimes first without {@code --bootstrap}. */
  static void wipe(Scene scene) {
    var machine = scene.anyMachine();
    scene.losses().expect(List.of(machine));
    scene.kill(machine);
    machine.wipe();
    if (scene.dice().oneIn(3)) {
      machine.unset(StartFlag.BOOTSTRAP);
      machine.setOutside(true);
      scene.start(machine);
      scene.check();
      scene.stop(machine);
      machine.setOutside(false);
    }
    machine.bootstrapFrom(scene.anyOther(machine));
    scene.start(machine);
    scene.check();
  }

  /** Starts a copy of a running peer's volume at another address. */
  static void cloneVolume(Scene scene) {
    var original = scene.anyMachine();
    var member = scene.anyOther(original);
    var copy = scene.deployment().add();
    scene.deployment().note("copy the volume of %s to %s", original, copy);
    scene.clients().update(_ -> copy.cloneFrom(original));
    if (scene.dice().oneIn(2)) {
      copy.bootstrapFrom(member);
    }
    scene.start(copy);
    scene.check();
  }

  /** Starts an empty volume with a running peer's id at another address. */
  static void repeatPeerId(Scene scene) {
    var original = scene.anyMachine();
    var member = scene.anyOther(original);
    scene.losses().expect(List.of(original));
    var twin = scene.deployment().add();
    twin.fixId(original.id());
    twin.bootstrapFrom(member);
    scene.start(twin);
    scene.check();
  }

  static void swap(Scene scene) {
    var one = scene.anyMachine();
    var other = scene.anyOther(one);
    scene.stop(one);
    scene.stop(other);
    scene.deployment().note("swap the volumes of %s and %s", one, other);
    one.swapVolumeWith(other);
    scene.deployment().start(List.of(one, other));
    scene.check();
  }
}
