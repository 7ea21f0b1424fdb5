package io.sampo.fault.operator;

import io.sampo.harness.Dice;
import io.sampo.harness.Violation;
import io.sampo.harness.Waits;
import io.sampo.junit.process.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.apache.commons.io.function.Uncheck;

/**
 * One round on a cluster of its own: clients write and read during each {@link RoundStep}, after
 * which an operator recovers by the advice of Sampo. The first violation ends it.
 */
public final class OperatorRound {
  /** Batches per target before the first step, so that every shard has points. */
  private static final int FIRST_BATCHES = 5;

  private final RoundPlan plan;
  private final Deployment deployment;
  private final Clients clients;
  private final Checks checks;
  private String doing = "formation";

  /**
   * The result of a round.
   *
   * @param violation the step and what went wrong in it
   * @param folder has the journal, the logs and the volumes, if there is a violation
   */
  public record Report(RoundPlan plan, Duration took, Optional<String> violation, Path folder) {
    public boolean isWell() {
      return violation.isEmpty();
    }

    @Override
    public String toString() {
      return "%s; %d s; %s"
          .formatted(
              plan,
              took.toSeconds(),
              violation
                  .map(text -> "VIOLATION in %s%nfiles in %s".formatted(text, folder))
                  .orElse("no violation"));
    }
  }

  private OperatorRound(RoundPlan plan, Path folder) {
    this.plan = plan;
    this.deployment = new Deployment(plan, folder);
    this.clients = new Clients(deployment);
    this.checks = new Checks(deployment, clients);
  }

  /** Runs a round in a new folder, which it deletes unless there is a violation. */
  public static Report run(RoundPlan plan, Path folder) {
    long from = System.nanoTime();
    var violation = new OperatorRound(plan, Uncheck.get(() -> Files.createDirectory(folder))).run();
    if (violation.isEmpty()) {
      Shell.delete(folder);
    }
    return new Report(plan, Waits.since(from), violation, folder);
  }

  private Optional<String> run() {
    deployment.note("%s", plan);
    try (deployment;
        clients) {
      try {
        form();
        plan.steps().forEach(this::take);
        return Optional.empty();
      } catch (AssertionError | RuntimeException e) {
        var text = doing + ", " + Violation.of(e).getMessage();
        deployment.note("%s%n%s", text, deployment.cluster.state());
        return Optional.of(text);
      }
    }
  }

  private void form() {
    while (deployment.size() < plan.peers()) {
      deployment.add();
    }
    deployment.resetScripts();
    deployment.start(deployment.machines());
    Breach.STUCK.unlessEventually(
        "no cluster forms",
        () -> {
          var scene = scene(0);
          deployment.machines().stream()
              .filter(Machine::hasExited)
              .forEach(it -> Refusal.follow(scene, it));
          return deployment.serving().size() == plan.peers();
        });
    deployment.create(
        Target.REPLICATED.collection,
        "'shard_number': 2, 'replication_factor': " + plan.replicas());
    deployment.create(Target.UNREPLICATED.collection, "'shard_number': 2, 'replication_factor': 1");
    deployment.create(Target.REPLICATED_KEY.collection, "'sharding_method': 'custom'");
    createKey(Target.REPLICATED_KEY, plan.replicas());
    createKey(Target.UNREPLICATED_KEY, 1);
    for (int i = 0; i < FIRST_BATCHES; i++) {
      for (var target : Target.values()) {
        clients.write(deployment.machines().getFirst(), target);
      }
    }
    clients.start();
    scene(0).recover();
  }

  private void createKey(Target target, int replicas) {
    deployment.call(
        "PUT",
        target.path() + "/shards?timeout=50",
        target.body("'shards_number': 1, 'replication_factor': " + replicas));
  }

  private void take(RoundStep step) {
    doing = step.toString();
    deployment.note("---- %s", step);
    if (deployment.size() < step.minPeers()) {
      var before = scene(0);
      before.grow(step.minPeers() - deployment.size());
      before.recover();
    }
    var scene = scene(doing.hashCode());
    clients.setWriting(scene.dice().oneIn(2));
    deployment.note("the clients %s", clients.isWriting() ? "write and read" : "only read");
    step.run(scene);
    scene.recover();
  }

  /** A step's choices depend only on the seed and its name, so it can be repeated alone. */
  private Scene scene(int salt) {
    var dice = new Dice(new Dice(plan.seed()).seed() + salt);
    return new Scene(deployment, clients, checks, new Losses(deployment, clients), dice);
  }
}
