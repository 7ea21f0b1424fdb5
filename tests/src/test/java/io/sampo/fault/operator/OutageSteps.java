package io.sampo.fault.operator;

import io.sampo.harness.Layout;
import io.sampo.harness.Patience;
import io.sampo.harness.Violation;
import io.sampo.harness.Waits;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The steps in which a peer stays away, and returns with its volume. */
final class OutageSteps {
  private static final String GRACE_SETTING = "cluster.recovery.grace_s";

  /** Longer than one turn of a crash loop, or a single absence would be enough for a rebuild. */
  private static final Duration GRACE = Duration.ofSeconds(30);

  /** A rebuild is overdue only after both, so that a slow machine gets more time. */
  private static final Duration OVERDUE = GRACE.multipliedBy(4);

  private static final int OVERDUE_STARTS = 6;

  /** The loop also ends here, in case the peer keeps recovering before it is killed. */
  private static final int MAX_STARTS = 24;

  private OutageSteps() {}

  /** Deletes a collection or a shard key while a peer is down, which may crash as it returns. */
  static void deleteWhileDown(Scene scene) {
    var secret = Secret.store(scene);
    var machine = scene.anyMachine();
    scene.deployment().stop(machine, !scene.dice().oneIn(3));
    secret.delete(scene);
    if (scene.dice().oneIn(3)) {
      scene.deployment().launch(machine);
      scene.deployment().awaitListening(machine);
      scene.kill(machine);
    }
    scene.start(machine);
    scene.check();
    secret.requireErased(scene);
  }

  /** Kills a peer as soon as the others hear of each start, until they rebuild its replicas. */
  static void crashInALoop(Scene scene) {
    var deployment = scene.deployment();
    // With a short grace period, replicas would move by themselves during the other steps.
    stopAll(scene, machine -> machine.peer.set(GRACE_SETTING, Long.toString(GRACE.toSeconds())));
    scene.recover();
    CopySteps.createWithKey(scene, "'shards_number': 3, 'replication_factor': 2");
    CopySteps.fill(scene, 0);
    long id = scene.dice().pick(Moves.awaitRest(scene, CopySteps.NAME).replicas()).peer();
    crashUntilRebuildBegins(scene, deployment.withId(id).orElseThrow(), id);
    CopySteps.awaitLayout(
        scene,
        Breach.STUCK,
        "the replicas of peer id %d are not rebuilt".formatted(id),
        layout ->
            layout.replicas().stream().filter(it -> it.peer() != id && it.isInSync()).count()
                == 2L * layout.shards());
    CopySteps.requireAllPoints(scene);
    scene.check();
    deployment.delete(CopySteps.PATH);
    stopAll(scene, machine -> machine.peer.unset(GRACE_SETTING));
  }

  private static void stopAll(Scene scene, Consumer<Machine> change) {
    scene.deployment().machines().forEach(scene::stop);
    scene.deployment().machines().forEach(change);
  }

  private static void crashUntilRebuildBegins(Scene scene, Machine victim, long id) {
    var witness = scene.anyOther(victim);
    long elsewhere = replicasBeside(id, scene.deployment().layout(witness, CopySteps.NAME));
    long inSyncAt = System.nanoTime();
    int failedStarts = 0;
    scene.kill(victim);
    for (int starts = 0; starts < MAX_STARTS; starts++) {
      Patience.ALERT.require(
          Breach.FALSE_STATUS, victim + " is not called down", () -> isCalled(witness, id, false));
      var layout = scene.deployment().layout(witness, CopySteps.NAME);
      if (replicasBeside(id, layout) > elsewhere) {
        return;
      }
      if (layout.replicas().stream().anyMatch(it -> it.peer() == id && it.isInSync())) {
        scene.deployment().note("%s has a replica in sync", victim);
        inSyncAt = System.nanoTime();
        failedStarts = 0;
      }
      var outOfSync = Waits.since(inSyncAt);
      if (failedStarts >= OVERDUE_STARTS && outOfSync.compareTo(OVERDUE) > 0) {
        throw new Violation(
            Breach.STUCK,
            "no replica of %s is rebuilt after %d s and %d failed starts: %s"
                .formatted(victim, outOfSync.toSeconds(), failedStarts, layout));
      }
      CopySteps.fill(scene, 0);
      scene.deployment().launch(victim);
      Patience.ALERT.require(
          Breach.STUCK, victim + " is not called up", () -> isHeardOf(witness, victim, id));
      scene.kill(victim);
      failedStarts++;
    }
  }

  private static long replicasBeside(long id, Layout layout) {
    return layout.replicas().stream().filter(replica -> replica.peer() != id).count();
  }

  /** Freezes the victim while the witness is slow to respond, or it could recover meanwhile. */
  private static boolean isHeardOf(Machine witness, Machine victim, long id) {
    var isUp = CompletableFuture.supplyAsync(() -> isCalled(witness, id, true));
    if (Patience.BRIEF.allows(isUp::isDone)) {
      return isUp.join();
    }
    victim.peer.pause();
    try {
      return isUp.join();
    } finally {
      victim.peer.resume();
    }
  }

  private static boolean isCalled(Machine witness, long id, boolean isUp) {
    return witness.get("/cluster/overview").ifOk().stream()
        .flatMap(overview -> overview.path("peers").valueStream())
        .anyMatch(
            peer -> peer.path("peer_id").asLong() == id && peer.path("up").asBoolean() == isUp);
  }
}
