package io.sampo.fault.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Dice;
import io.sampo.peers.LocalCluster;
import java.util.List;
import java.util.Optional;

/**
 * An operator who reads the refusals of starts and {@code sampo status}, and does what they advise,
 * one thing at a time, until the cluster is healthy.
 */
final class Recovery {
  /** More actions than six peers can need, so that advice that leads in a circle ends. */
  private static final int MAX_ACTIONS = 24;

  private final Scene scene;
  private final Deployment deployment;
  private final Dice dice;
  private boolean hasActed;

  Recovery(Scene scene) {
    this.scene = scene;
    this.deployment = scene.deployment();
    this.dice = scene.dice().fork();
  }

  void run() {
    int actions = 0;
    do {
      Breach.STUCK.unless(actions++ <= MAX_ACTIONS, "the advice leads in a circle");
      hasActed = false;
      Breach.STUCK.ifLasting(this::turn);
    } while (hasActed);
    deployment.note("healthy");
  }

  /** Ends a wait, after which another begins. */
  private Optional<String> acted() {
    hasActed = true;
    return Optional.empty();
  }

  /** Does one thing if there is any, or else returns what keeps the cluster from being healthy. */
  private Optional<String> turn() {
    scene.clients().requireNoViolation();
    var refused = deployment.machines().stream().filter(Machine::hasExited).findFirst();
    if (refused.isPresent()) {
      Refusal.follow(scene, refused.get());
      return acted();
    }
    deployment.machines().forEach(Machine::view);
    var serving = deployment.serving();
    if (serving.isEmpty()) {
      return StatusAdvice.startStopped(scene) ? acted() : Optional.of("no peer is ready");
    }
    var asked = dice.pick(serving);
    boolean isTidy = RandomCommands.deleteSpareKeys(asked);
    var status = asked.cli("status");
    var report = status.json();
    if (!report.has("health")) {
      return Optional.of(asked + " has no status: " + status);
    }
    if (StatusAdvice.follow(scene, asked, report) || readmit(asked, report)) {
      return acted();
    }
    var peers = report.path("peers").valueStream().toList();
    if (peers.stream().allMatch(peer -> peer.path("up").asBoolean()) && scene.losses().restore()) {
      return acted();
    }
    if (status.code() != 0) {
      return Optional.of("the status of %s has %s".formatted(asked, report.path("problems")));
    }
    return isTidy
        ? unfinished(asked, peers)
        : Optional.of("the spare shard keys cannot be deleted");
  }

  /** Starts a machine that a command has removed with {@code --bootstrap}, as the manual says. */
  private boolean readmit(Machine asked, JsonNode report) {
    var members = report.path("peers").valueStream().map(peer -> peer.path("id").asLong()).toList();
    for (var machine : deployment.others(asked)) {
      boolean isJoining =
          machine.isRunning()
              && machine.view().filter(view -> view.thread().startsWith("stopped")).isEmpty();
      if (!isJoining && members.stream().noneMatch(machine::hasId)) {
        deployment.note("%s is not a member", machine);
        machine.bootstrapFrom(asked);
        scene.restart(machine);
        return true;
      }
    }
    return false;
  }

  /** Returns what is still going on in a cluster that its status calls healthy. */
  private Optional<String> unfinished(Machine asked, List<JsonNode> peers) {
    if (peers.size() != deployment.size() || deployment.serving().size() != deployment.size()) {
      return Optional.of(
          "%s is healthy with %d members, but %s of %s are ready"
              .formatted(asked, peers.size(), deployment.serving(), deployment.machines()));
    }
    if (peers.stream().anyMatch(peer -> peer.path("draining").asBoolean())) {
      return Optional.of("a drain does not end: " + peers);
    }
    // The next fault must meet the majority that it expects.
    long voters = peers.stream().filter(peer -> peer.path("voter").asBoolean()).count();
    if (voters < Math.min(peers.size(), LocalCluster.MAX_VOTERS)) {
      return Optional.of("too few peers vote: " + peers);
    }
    return asked.unsettled().or(() -> resetBalancer(asked));
  }

  private static Optional<String> resetBalancer(Machine asked) {
    // Nothing may move by itself during the next step.
    var mode = asked.get("/cluster/plan").ifOk().map(plan -> plan.path("auto").asText());
    if (!mode.equals(Optional.of("plan"))) {
      return Optional.of("the balancer's mode: " + asked.put("/cluster/plan", "{'auto': null}"));
    }
    return Optional.empty();
  }
}
