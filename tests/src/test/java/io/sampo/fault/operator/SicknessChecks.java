package io.sampo.fault.operator;

import io.sampo.fault.operator.PeerFault.Effect;
import io.sampo.harness.Layout;
import io.sampo.harness.Violation;
import io.sampo.harness.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What must hold while peers are sick. Throughout, {@link Clients} requires every read through a
 * ready peer to have the acknowledged points.
 */
final class SicknessChecks {
  private static final Target REPLICATED = Target.REPLICATED;
  private static final int REQUEST_TIMEOUT = 408;
  private static final int INTERNAL_ERROR = 500;
  private static final int INSUFFICIENT_STORAGE = 507;

  /** How long a fault lasts at least once it is named. The balancer gets time to act. */
  private static final Duration HOLD = Deployment.GRACE.plusSeconds(4);

  private static final Duration HOLD_PAUSE = Duration.ofSeconds(1);

  private final Scene scene;
  private final Deployment deployment;
  private final Clients clients;
  private final Sickness sickness;
  private final PeerFault fault;
  private int replicas;

  SicknessChecks(Scene scene, Sickness sickness) {
    this.scene = scene;
    this.deployment = scene.deployment();
    this.clients = scene.clients();
    this.sickness = sickness;
    this.fault = sickness.fault;
  }

  /** Gives a single victim a replica to lose, since an earlier fault may have cost it all. */
  void prepare() {
    var info = deployment.read(REPLICATED.path());
    replicas = info.at("/config/params/replication_factor").asInt();
    if (!sickness.healthy.isEmpty()) {
      sickness.await(Breach.STUCK, "the victim has a replica", this::moveReplicaToVictim);
    }
    deployment.machines().forEach(Machine::forgetErrors);
  }

  private Optional<String> moveReplicaToVictim() {
    var victim = sickness.sick.getFirst();
    long id = victim.id().orElseThrow();
    var layout = deployment.layout(victim, REPLICATED.collection);
    if (!layout.isSettled()) {
      return Optional.of(layout.toString());
    }
    if (layout.peers().contains(id)) {
      return Optional.empty();
    }
    var move =
        Layout.command(REPLICATED.collection, "move_shard", layout.replicas().getFirst().to(id));
    return Optional.of(victim.send(move).toString());
  }

  void whileOneIsSick() {
    var sick = sickness.sick.getFirst();
    requireNamed(scene.dice().pick(sickness.healthy));
    long named = System.nanoTime();
    if (fault.effect == Effect.UNREADY || fault.effect == Effect.REJECTED) {
      sickness.await(
          Breach.FALSE_READINESS, "it is unready", () -> any(List.of(sick), Machine::serves));
    }
    clients.setWriting(true);
    sickness.await(
        Breach.UNAVAILABLE,
        "requests succeed through the healthy peers",
        () -> any(sickness.healthy, machine -> !isUsable(machine)));
    scene.checks().requireCurrentMetadata(sickness.healthy.getFirst());
    if (fault.effect == Effect.READ_ONLY || !sick.serves()) {
      sickness.await(Breach.STUCK, "its replicas are rebuilt", this::missingReplicas);
    }
    boolean staysReady = fault.effect == Effect.NONE || fault.effect == Effect.READ_ONLY;
    hold(named, () -> requireReady(staysReady ? List.of(sick) : List.of()));
    sickness.await(
        Breach.UNAVAILABLE,
        "requests succeed through all ready peers",
        () ->
            any(
                fault.effect.partitions() ? sickness.healthy : deployment.serving(),
                machine -> !isUsable(machine)));
    requireNoInternalError();
  }

  void whileAllAreSick() {
    requireNamed(scene.dice().pick(sickness.sick));
    long named = System.nanoTime();
    if (fault.effect.partitions()) {
      sickness.await(
          Breach.FALSE_READINESS, "they are unready", () -> any(sickness.sick, Machine::serves));
      hold(named, () -> sickness.sick.forEach(this::requireNoneDead));
      requireNoInternalError();
      return;
    }
    clients.setWriting(true);
    for (var machine : sickness.sick) {
      sickness.await(
          Breach.UNAVAILABLE,
          "reads succeed through " + machine,
          () -> any(readableTargets(machine), target -> !clients.read(machine, target)));
      if (fault == PeerFault.DISK_FULL) {
        boolean isStored = clients.write(machine, REPLICATED);
        if (isStored || machine.error(INSUFFICIENT_STORAGE).isEmpty()) {
          throw new Violation(Breach.BAD_ERROR, machine + " does not reject a write with 507");
        }
      }
      if (fault == PeerFault.DISK_HUNG) {
        requireTimeout(machine);
      }
    }
    hold(
        named,
        () -> {
          requireReady(sickness.sick);
          sickness.sick.forEach(this::requireNoneDead);
        });
    requireNoInternalError();
  }

  private static void requireTimeout(Machine machine) {
    var path = REPLICATED.path() + "/points/delete?timeout=1";
    var response = machine.post(path, "{'points': [%d]}".formatted(Long.MAX_VALUE));
    if (response.status() != REQUEST_TIMEOUT) {
      throw new Violation(Breach.BAD_ERROR, machine + " ignores a write's timeout: " + response);
    }
  }

  /** Requires the cause in {@code GET /issues}, and in the output of the real command. */
  private void requireNamed(Machine asked) {
    sickness.await(
        Breach.FALSE_STATUS,
        "the issues of %s name the cause".formatted(asked),
        () -> sickness.missingIn(Findings.ofIssues(asked)));
    sickness.await(
        Breach.FALSE_STATUS,
        "its status names the cause",
        () -> sickness.missingIn(Findings.ofStatus(asked.cli("status").json())));
  }

  private boolean isUsable(Machine machine) {
    return machine.serves()
        && clients.write(machine, REPLICATED)
        && clients.read(machine, REPLICATED);
  }

  private Optional<String> missingReplicas() {
    var layout = deployment.layout(sickness.healthy.getFirst(), REPLICATED.collection);
    var copies =
        layout.where(one ->
            one.isInSync() && sickness.healthy.stream().anyMatch(it -> it.hasId(one.peer())));
    int wanted = Math.min(replicas, sickness.healthy.size());
    return copies.byShard().values().stream().filter(shard -> shard.size() >= wanted).count()
            == layout.shards()
        ? Optional.empty()
        : Optional.of(layout.toString());
  }

  /** A partitioned peer can read only the collections of which it has every shard. */
  private List<Target> readableTargets(Machine machine) {
    if (!fault.effect.partitions()) {
      return List.of(Target.values());
    }
    var others = deployment.others(machine).stream().map(it -> it.id().orElseThrow()).toList();
    return Target.COLLECTIONS.stream()
        .filter(collection -> deployment.layout(machine, collection).survivesLossOf(others))
        .flatMap(collection -> Target.of(collection).stream())
        .toList();
  }

  /** Repeats a check until the fault has outlasted the grace period. */
  private void hold(long sinceNanos, Runnable check) {
    do {
      Waits.pause(HOLD_PAUSE);
      clients.requireNoViolation();
      check.run();
    } while (System.nanoTime() - sinceNanos < HOLD.toNanos());
  }

  private void requireReady(List<Machine> machines) {
    for (var machine : machines) {
      if (!machine.serves()) {
        throw new Violation(
            Breach.CASCADE, machine + " is unready: " + machine.peer.get("/readyz"));
      }
    }
  }

  private void requireNoneDead(Machine asked) {
    for (var collection : Target.COLLECTIONS) {
      var layout = deployment.layout(asked, collection);
      Breach.CASCADE.unless(layout.isSettled(), "%s has %s as %s", asked, collection, layout);
    }
  }

  private void requireNoInternalError() {
    for (var machine : deployment.machines()) {
      var error = machine.error(INTERNAL_ERROR);
      if (fault == PeerFault.DISK_FULL && error.isPresent()) {
        throw new Violation(Breach.BAD_ERROR, machine + " responded to " + error.get());
      }
    }
  }

  /** Complains of the first candidate that is at fault. */
  private static <T> Optional<String> any(List<T> candidates, Predicate<T> isAtFault) {
    return candidates.stream().filter(isAtFault).findFirst().map(one -> "not so for " + one);
  }
}
