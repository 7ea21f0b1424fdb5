package io.sampo.fault.operator;

import io.sampo.cluster.api.upkeep.Cause;
import io.sampo.fault.operator.PeerFault.Effect;
import io.sampo.harness.Layout;
import io.sampo.harness.Violation;
import io.sampo.harness.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One fault on some machines, from its injection until they have returned by themselves, and what
 * must hold meanwhile. Throughout, {@link Clients} requires every read through a ready peer to have
 * the acknowledged points.
 */
final class Sickness {
  private static final Target REPLICATED = Target.REPLICATED;
  private static final int REQUEST_TIMEOUT = 408;
  private static final int INTERNAL_ERROR = 500;
  private static final int INSUFFICIENT_STORAGE = 507;

  /** How long a fault lasts at least once it is named. The balancer gets time to act. */
  private static final Duration HOLD = Deployment.GRACE.plusSeconds(4);

  private static final Duration HOLD_PAUSE = Duration.ofSeconds(1);

  final PeerFault fault;
  final List<Machine> sick;
  final List<Machine> healthy;
  private final Scene scene;
  private final Deployment deployment;
  private final Clients clients;
  private int replicas;

  Sickness(Scene scene, PeerFault fault, List<Machine> sick) {
    this.scene = scene;
    this.deployment = scene.deployment();
    this.clients = scene.clients();
    this.fault = fault;
    this.sick = List.copyOf(sick);
    this.healthy = deployment.machines().stream().filter(it -> !sick.contains(it)).toList();
  }

  /** Injects the fault, runs an action, heals the fault and waits for the peers' return. */
  void during(Runnable action) {
    clients.setCutOff(fault.effect.partitions() ? sick : List.of());
    var cures = new ArrayList<Runnable>();
    Runnable begin = () -> sick.forEach(machine -> cures.add(fault.begin(scene, machine)));
    deployment.note("%s begins on %s", fault, sick);
    if (healthy.isEmpty()) {
      clients.update(_ -> begin.run()); // no write may find only some of them sick
    } else {
      begin.run();
    }
    action.run();
    deployment.note("%s ends", fault);
    cures.forEach(Runnable::run);
    await(Breach.STUCK, "the peers have returned", this::obstacleToReturn);
    clients.setCutOff(List.of());
  }

  /** Waits until there is no complaint. No peer may exit meanwhile, and no read be stale. */
  private void await(Breach kind, String goal, Supplier<Optional<String>> complaint) {
    kind.ifLasting(() -> {
      clients.requireNoViolation();
      for (var machine : deployment.machines()) {
        if (machine.hasExited()) {
          throw new Violation(Breach.STUCK, machine + " has exited:\n" + machine.lastWords());
        }
      }
      return complaint.get().map(text -> "waiting until %s: %s".formatted(goal, text));
    });
    deployment.note("%s", goal);
  }

  /**
   * A peer that hears no other, and whose connections are refused, sees just what a stop causes.
   */
  private Cause cause() {
    return fault == PeerFault.PORT_BLOCKED && healthy.isEmpty() ? Cause.PEER_DOWN : fault.cause;
  }

  /** Returns what is wrong, unless the findings name the sick peers and the cause. */
  Optional<String> missingIn(Findings findings) {
    var named = findings.peersWith(cause());
    var ids = sick.stream().map(machine -> machine.id().orElseThrow()).toList();
    // A failed link has two ends, and a peer cannot see the links between the others.
    boolean isNamed =
        fault.effect.partitions()
            ? ids.stream().anyMatch(named::contains)
            : named.size() == ids.size() && named.containsAll(ids);
    return Waits.unless(isNamed, "expected %s of %s, but got %s".formatted(cause(), ids, findings));
  }

  private Optional<String> obstacleToReturn() {
    var all = deployment.machines();
    return Deployment.first(
            all, it -> Waits.unless(it.serves(), it + " is not ready").or(it::unsettled))
        .or(() -> Deployment.first(all, this::traceOn));
  }

  private Optional<String> traceOn(Machine machine) {
    var findings = Findings.ofIssues(machine);
    if (!findings.peersWith(cause()).isEmpty()) {
      return Optional.of("%s still has %s".formatted(machine, findings));
    }
    return Stream.of(Target.values())
        .filter(target -> !clients.isComplete(machine, target))
        .map(target -> "%s lacks points of %s".formatted(machine, target))
        .findFirst();
  }

  /** Gives a single victim a replica to lose, since an earlier fault may have cost it all. */
  void prepare() {
    var info = deployment.read(REPLICATED.path());
    replicas = info.at("/config/params/replication_factor").asInt();
    if (!healthy.isEmpty()) {
      await(Breach.STUCK, "the victim has a replica", this::moveReplicaToVictim);
    }
    deployment.machines().forEach(Machine::forgetErrors);
  }

  private Optional<String> moveReplicaToVictim() {
    var victim = sick.getFirst();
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
    var victim = sick.getFirst();
    requireNamed(scene.dice().pick(healthy));
    long named = System.nanoTime();
    if (fault.effect == Effect.UNREADY || fault.effect == Effect.REJECTED) {
      await(Breach.FALSE_READINESS, "it is unready", () -> any(List.of(victim), Machine::serves));
    }
    clients.setWriting(true);
    await(
        Breach.UNAVAILABLE,
        "requests succeed through the healthy peers",
        () -> any(healthy, machine -> !isUsable(machine)));
    scene.checks().requireCurrentMetadata(healthy.getFirst());
    if (fault.effect == Effect.READ_ONLY || !victim.serves()) {
      await(Breach.STUCK, "its replicas are rebuilt", this::missingReplicas);
    }
    boolean staysReady = fault.effect == Effect.NONE || fault.effect == Effect.READ_ONLY;
    hold(named, () -> requireReady(staysReady ? List.of(victim) : List.of()));
    await(
        Breach.UNAVAILABLE,
        "requests succeed through all ready peers",
        () ->
            any(
                fault.effect.partitions() ? healthy : deployment.serving(),
                machine -> !isUsable(machine)));
    requireNoInternalError();
  }

  void whileAllAreSick() {
    requireNamed(scene.dice().pick(sick));
    long named = System.nanoTime();
    if (fault.effect.partitions()) {
      await(Breach.FALSE_READINESS, "they are unready", () -> any(sick, Machine::serves));
      hold(named, () -> sick.forEach(this::requireNoneDead));
      requireNoInternalError();
      return;
    }
    clients.setWriting(true);
    for (var machine : sick) {
      await(
          Breach.UNAVAILABLE,
          "reads succeed through " + machine,
          () -> any(readableTargets(machine), target -> !clients.read(machine, target)));
      if (fault == PeerFault.DISK_FULL) {
        boolean isStored = clients.write(machine, REPLICATED);
        boolean isRejected = !isStored && machine.error(INSUFFICIENT_STORAGE).isPresent();
        Breach.BAD_ERROR.unless(isRejected, "%s does not reject a write with 507", machine);
      }
      if (fault == PeerFault.DISK_HUNG) {
        requireTimeout(machine);
      }
    }
    hold(
        named,
        () -> {
          requireReady(sick);
          sick.forEach(this::requireNoneDead);
        });
    requireNoInternalError();
  }

  private static void requireTimeout(Machine machine) {
    var path = REPLICATED.path() + "/points/delete?timeout=1";
    var response = machine.post(path, "{'points': [%d]}".formatted(Long.MAX_VALUE));
    Breach.BAD_ERROR.unless(
        response.status() == REQUEST_TIMEOUT,
        "%s ignores a write's timeout: %s",
        machine,
        response);
  }

  /** Requires the cause in {@code GET /issues}, and in the output of the real command. */
  private void requireNamed(Machine asked) {
    await(
        Breach.FALSE_STATUS,
        "the issues of %s name the cause".formatted(asked),
        () -> missingIn(Findings.ofIssues(asked)));
    await(
        Breach.FALSE_STATUS,
        "its status names the cause",
        () -> missingIn(Findings.ofStatus(asked.cli("status").json())));
  }

  private boolean isUsable(Machine machine) {
    return machine.serves()
        && clients.write(machine, REPLICATED)
        && clients.read(machine, REPLICATED);
  }

  private Optional<String> missingReplicas() {
    var layout = deployment.layout(healthy.getFirst(), REPLICATED.collection);
    var copies =
        layout.where(
            one -> one.isInSync() && healthy.stream().anyMatch(it -> it.hasId(one.peer())));
    int wanted = Math.min(replicas, healthy.size());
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
