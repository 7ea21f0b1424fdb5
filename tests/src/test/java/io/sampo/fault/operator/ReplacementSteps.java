package io.sampo.fault.operator;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The steps in which a peer with special duties returns at its address with an empty volume. */
final class ReplacementSteps {
  private static final int SHARDS = 4;

  private ReplacementSteps() {}

  /** Replaces one of the two peers on which a shard key is placed. */
  static void replacePlacedPeer(Scene scene) {
    var victim = scene.anyMachine();
    long old = victim.id().orElseThrow();
    long partner = scene.anyOther(victim).id().orElseThrow();
    // A peer that has lost a shard's only replica must be removed, and then has no heir.
    Moves.evacuate(scene, victim);
    CopySteps.createWithKey(
        scene,
        "'shards_number': %d, 'replication_factor': 2, 'placement': [%d, %d]"
            .formatted(SHARDS, partner, old));
    CopySteps.fill(scene, 0);
    Moves.awaitRest(scene, CopySteps.NAME);
    long heir = replace(scene, victim);
    var placed = List.of(partner, old, heir);
    var history =
        "the key was placed on %d and %d, which %d replaces".formatted(partner, old, heir);
    CopySteps.awaitLayout(
        scene,
        Breach.STUCK,
        "the key does not return to " + victim,
        layout -> {
          Breach.MISPLACED.unless(placed.containsAll(layout.peers()), "%s: %s", history, layout);
          return layout.isSettled()
              && layout.replicas().size() == 2 * SHARDS
              && layout.peers().equals(Set.of(partner, heir));
        });
    Breach.MISPLACED.ifLasting(() -> wrongPlacement(scene, Set.of(partner, heir)));
    CopySteps.requireAllPoints(scene);
    scene.check();
    scene.deployment().delete(CopySteps.PATH);
  }

  private static Optional<String> wrongPlacement(Scene scene, Set<Long> expected) {
    var keys = scene.deployment().read(CopySteps.PATH + "/shards");
    var listed =
        keys.findPath("placement").valueStream().map(JsonNode::asLong).collect(Collectors.toSet());
    var issues = scene.deployment().read("/issues");
    return listed.equals(expected) && !issues.toString().contains("MISPLACED_SHARD_KEY")
        ? Optional.empty()
        : Optional.of("the placement is not %s: %s, %s".formatted(expected, keys, issues));
  }

  /** Replaces a listener, and restores from the first snapshot that succeeds on the new one. */
  static void replaceListener(Scene scene) {
    var listener = CopySteps.addListener(scene);
    CopySteps.createWithKey(scene, "'shards_number': " + SHARDS);
    CopySteps.awaitListenerReplicas(scene, listener.id().orElseThrow(), SHARDS);
    CopySteps.fill(scene, 0);
    long heir = replace(scene, listener);
    var snapshots = CopySteps.takeSnapshots(scene, List.of(listener));
    CopySteps.awaitListenerReplicas(scene, heir, SHARDS);
    CopySteps.restore(scene, snapshots);
    scene.deployment().delete(CopySteps.PATH);
    MemberSteps.drain(scene, listener);
  }

  /** Restarts a machine on an empty volume, and returns its peer id as soon as it has one. */
  private static long replace(Scene scene, Machine machine) {
    scene.stop(machine);
    scene.deployment().note("wipe the volume of %s", machine);
    machine.wipe();
    machine.bootstrapFrom(scene.anyOther(machine));
    scene.deployment().launch(machine);
    Breach.STUCK.unlessEventually(
        machine + " does not join",
        () -> {
          if (machine.hasExited()) {
            Refusal.follow(scene, machine);
          }
          return machine.view().filter(view -> view.leader() != 0).isPresent();
        });
    return machine.id().orElseThrow();
  }
}
