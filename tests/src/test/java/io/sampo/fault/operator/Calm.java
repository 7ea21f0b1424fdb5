package io.sampo.fault.operator;

import io.sampo.harness.Json;
import io.sampo.harness.Waits;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * A step without faults, on slow disks and with the default timeouts. No peer may be reported as
 * stalled or be unready, and no replica become Dead.
 */
record Calm(Duration length) implements RoundStep {
  static final Duration SYNC_DELAY = Duration.ofMillis(200);

  /** A peer that has stalled is reported for five seconds at least, so no poll misses it. */
  private static final Duration POLL = Duration.ofSeconds(1);

  /** The clients write in two phases of three. An idle peer judges its disk by probes alone. */
  private static final Duration PHASE = Duration.ofSeconds(15);

  private static final String SPARE = "/collections/spare?timeout=50";

  @Override
  public Set<Equipment> needs() {
    return Set.of(Equipment.SLOW_SYNC, Equipment.DEFAULT_TIMEOUTS);
  }

  @Override
  public void run(Scene scene) {
    requireSlowSyncs(scene);
    long from = System.nanoTime();
    for (int phase = 0; System.nanoTime() - from < length.toNanos(); phase++) {
      scene.clients().setWriting(phase % 3 != 2);
      // Creating and deleting a collection takes many syncs in a row, also of the Raft log.
      var change =
          switch (phase % 3) {
            case 0 -> send(scene, "PUT", "{'vectors': {}, 'replication_factor': 3}");
            case 1 -> send(scene, "DELETE", "");
            default -> CompletableFuture.completedFuture(null);
          };
      long begin = System.nanoTime();
      while (!change.isDone() || System.nanoTime() - begin < PHASE.toNanos()) {
        Waits.pause(POLL);
        scene.clients().requireNoViolation();
        scene.deployment().machines().forEach(Calm::requireHealthy);
      }
      change.join();
    }
    scene.deployment().delete(SPARE);
  }

  private static CompletableFuture<?> send(Scene scene, String method, String body) {
    return Waits.run(() -> scene.deployment().call(method, SPARE, body));
  }

  /** Fails unless the delay is in effect, since the step would then prove nothing. */
  private static void requireSlowSyncs(Scene scene) {
    var clients = scene.clients();
    clients.setWriting(true);
    clients.update(_ -> {
      long from = System.nanoTime();
      clients.write(scene.anyMachine(), Target.REPLICATED);
      if (System.nanoTime() - from < SYNC_DELAY.toNanos()) {
        throw new IllegalStateException("a write took less than one delayed sync");
      }
    });
  }

  private static void requireHealthy(Machine machine) {
    var readiness = machine.peer.get("/readyz");
    Breach.CASCADE.unless(readiness.isOk(), "%s is unready: %s", machine, readiness);
    var findings = Findings.ofIssues(machine);
    var stalled = findings.peersWith(PeerFault.DISK_HUNG.cause);
    Breach.CASCADE.unless(stalled.isEmpty(), "%s reports %s", machine, findings);
    // The events keep a replica that was Dead only between two polls.
    var events = machine.get("/cluster/events").ifOk().orElse(Json.object());
    for (var message : events.findValuesAsText("message")) {
      Breach.CASCADE.unless(!message.contains("Dead"), "%s reports: %s", machine, message);
    }
  }

  @Override
  public String toString() {
    return "calm for %d min".formatted(length.toMinutes());
  }
}
