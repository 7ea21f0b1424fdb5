package io.sampo.fault.operator;

import io.sampo.harness.Layout;
import java.util.List;
import java.util.Optional;

/** Moves replicas of the clients' collections. */
final class Moves {
  private Moves() {}

  /** Asks once for a move, and does not wait for its end. */
  static void start(Scene scene, String collection, Layout.Replica replica, Machine target) {
    var outcome =
        target.send(
            Layout.command(collection, "move_shard", replica.to(target.id().orElseThrow())));
    scene.deployment().note("move %s of %s to %s: %s", replica, collection, target, outcome);
  }

  /** Waits until every peer sees all replicas in sync and no transfer, and returns that layout. */
  static Layout awaitRest(Scene scene, String collection) {
    var all = scene.deployment().machines();
    Breach.STUCK.ifLasting(
        () -> Deployment.first(all, it -> it.layoutUnless(collection, Layout::isSettled)));
    return scene.deployment().layout(collection);
  }

  /** Moves away the shards of which a machine has the only replica. */
  static void evacuate(Scene scene, Machine machine) {
    var ids = List.of(machine.id().orElseThrow());
    var target = scene.anyOther(machine);
    for (var collection : Target.COLLECTIONS) {
      Breach.STUCK.ifLasting(() -> {
        var layout = awaitRest(scene, collection);
        var sole =
            layout.replicas().stream()
                .filter(replica -> !layout.survivesLossOf(ids, replica.shard()))
                .toList();
        sole.forEach(replica -> start(scene, collection, replica, target));
        return Optional.of("%s of %s do not move".formatted(sole, collection))
            .filter(_ -> !sole.isEmpty());
      });
    }
  }
}
