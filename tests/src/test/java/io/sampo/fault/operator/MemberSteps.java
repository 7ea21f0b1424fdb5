package io.sampo.fault.operator;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** The steps that change who the members are. */
final class MemberSteps {
  private MemberSteps() {}

  /** Adds a peer, which has sometimes run by itself before. A full cluster first loses one. */
  static void grow(Scene scene) {
    if (scene.deployment().size() == RoundPlan.MAX_PEERS) {
      drain(scene, scene.anyMachine());
      scene.recover();
    }
    var member = scene.anyMachine();
    var added = scene.deployment().add();
    if (scene.dice().oneIn(2)) {
      added.setOutside(true);
      added.enableCluster(false);
      scene.start(added);
      scene.deployment().stop(added, true);
      added.setOutside(false);
      added.enableCluster(true);
    }
    added.bootstrapFrom(member);
    scene.start(added);
    scene.check();
  }

  /** Drains all peers but one, the leader as often as not, and adds one again. */
  static void shrinkToOne(Scene scene) {
    while (scene.deployment().size() > 1) {
      var any = scene.anyMachine();
      drain(scene, scene.dice().oneIn(2) ? scene.deployment().leader().orElse(any) : any);
      scene.recover();
    }
    scene.grow(1);
    scene.check();
  }

  /** Drains a peer and shuts it down. Sometimes a peer is killed and restarted meanwhile. */
  static void drain(Scene scene, Machine leaving) {
    var asked = scene.anyOther(leaving);
    var path = "/cluster/peer/%d?drain=true&timeout=".formatted(leaving.id().orElseThrow());
    scene.deployment().note("drain %s; the leader is %s", leaving, scene.deployment().leader());
    if (scene.dice().oneIn(3)) {
      asked.delete(path + 1);
      var killed = scene.anyMachine();
      // With it, a peer that has already left would join again.
      leaving.unset(StartFlag.BOOTSTRAP);
      scene.kill(killed);
      scene.start(killed);
    }
    Breach.STUCK.unlessEventually(
        "the drain of %s does not end on %s".formatted(leaving, asked),
        () -> {
          scene.clients().requireNoViolation();
          return asked.delete(path + 5).ifOk().filter(done -> done.asBoolean()).isPresent();
        });
    scene.deployment().discard(leaving);
  }

  /** Removes a running peer by force. */
  static void removeByForce(Scene scene) {
    var removed = scene.anyMachine();
    scene.losses().expect(List.of(removed));
    var path = "/cluster/peer/%d?force=true".formatted(removed.id().orElseThrow());
    var outcome = scene.anyMachine().delete(path);
    scene.deployment().note("remove %s by force: %s", removed, outcome);
    scene.check();
  }

  /**
   * Loses at least half of the peers, and recovers. Of two survivors, one has missed a change of
   * the metadata, and the operator seldom looks which.
   */
  static void loseMajority(Scene scene) {
    var deployment = scene.deployment();
    var shuffled = scene.dice().shuffled(deployment.machines());
    var survivors = shuffled.subList(0, deployment.size() < 4 ? 1 : 2);
    var lost = shuffled.subList(survivors.size(), shuffled.size());
    if (survivors.size() > 1) {
      // Later writes could have their only in-sync replica on any peer.
      scene.clients().setWriting(false);
    }
    scene.losses().expect(lost);
    if (survivors.size() > 1) {
      scene.stop(survivors.getFirst());
      scene.check();
    }
    lost.forEach(scene::kill);
    scene.check();
    lost.forEach(deployment::discard);
    var first = scene.dice().pick(survivors);
    if (survivors.size() > 1 && scene.dice().oneIn(3)) {
      first = Collections.max(survivors, Comparator.comparingLong(one -> position(scene, one)));
    }
    Refusal.reinitFrom(scene, first);
  }

  private static long position(Scene scene, Machine survivor) {
    var command = List.of("inspect", survivor.peer.storage().toString(), "--json");
    var report = survivor.peer.cli(command).apart().run();
    scene.deployment().note("sampo inspect on %s: %s", survivor, report);
    Breach.STUCK.unless(report.json().has("position"), "%s has no position: %s", survivor, report);
    return report.json().path("position").asLong();
  }
}
