package io.sampo.lifetime;

import io.sampo.harness.Dice;
import io.sampo.harness.Options;
import io.sampo.harness.Violation;
import io.sampo.harness.Waits;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Runs plans side by side on shared servers. */
final class Runner implements AutoCloseable {
  final Servers servers;
  private final Outages outages;
  private final int parallel;
  private final AtomicInteger lives = new AtomicInteger();

  Runner(Path folder, Options options) {
    servers = new Servers(folder, options.peers(), options.listeners > 0, options.omits("cluster"));

    if (options.omits("cache")) {
      servers.set("storage.page_cache_mb", "0");
    }
    parallel = options.parallel();
    outages = new Outages(servers, Math.max(1, parallel * 3 / 4), options.seed());
  }

  void start() {
    servers.start();
    outages.start();
  }

  int restarts() {
    return outages.epoch() / 2;
  }

  /** Runs the plans, and returns their failures. The listener hears of each life's end. */
  List<Failure> run(List<Plan> plans, Consumer<Optional<Failure>> listener) {
    var slots = new Semaphore(parallel);
    var results = new ArrayList<CompletableFuture<Optional<Failure>>>();
    for (var plan : plans) {
      slots.acquireUninterruptibly();
      var name = "s" + plan.seed() + "r" + lives.incrementAndGet();
      outages.expect(name, hasKill(plan.entries()));
      results.add(
          Waits.start(() -> {
            try {
              var failure = live(name, plan);
              listener.accept(failure);
              return failure;
            } finally {
              outages.expect(name, false);
              slots.release();
            }
          }));
    }
    return results.stream().flatMap(result -> Waits.join(result).stream()).toList();
  }

  private static boolean hasKill(List<Plan.Entry> entries) {
    return entries.stream().anyMatch(entry -> entry.kill() != null);
  }

  private Optional<Failure> live(String name, Plan plan) {
    var life = new Life(name, plan.traits(), servers, outages);
    var entries = plan.entries();
    var done = new ArrayList<Plan.Entry>();
    int epoch = outages.epoch();
    try {
      DefinitionSteps.create(life, new Dice(~plan.seed()));
      life.check();
      for (var entry : entries) {
        epoch = outages.epoch();
        done.add(entry);
        take(life, entry, epoch);
        markOutage(done, epoch);
        var rest = entries.subList(done.size(), entries.size());
        outages.expect(name, life.client.isArmed() || hasKill(rest));
      }
      epoch = outages.epoch();
      life.client.note("# the end");
      life.shards.awaitQuiet();
      life.check();
      Probes.all(life, new Dice(plan.seed()));
      life.saves.discard();
      life.abandon();
      life.saves.deleteArchives();
      return Optional.empty();
    } catch (RuntimeException e) {
      markOutage(done, epoch);
      return Optional.of(new Failure(plan.with(done), Violation.of(e), life.client.log()));
    }
  }

  private void take(Life life, Plan.Entry entry, int epoch) {
    var dice = new Dice(entry.seed());
    var step = entry.step();
    life.client.note("# " + step);
    life.overlaps = entry.overlaps();
    if (entry.kill() != null) {
      life.client.arm(entry.kill());
    }
    step.action.accept(life, dice.fork());
    boolean restarted = outages.happenedSince(epoch);
    boolean thorough = dice.oneIn(3) || life.model.mayShowExpired();
    if (restarted
        || step.scope == Step.Scope.ALL
        || (step.scope == Step.Scope.DEFINITION && thorough)) {
      life.check();
    } else if (step.scope == Step.Scope.DEFINITION) {
      life.checkDefinition(List.of(life.model));
    } else if (step.scope == Step.Scope.POINTS || (step.scope == Step.Scope.SOME && thorough)) {
      life.checkPoints();
    }
    life.writer.deleteReturned(dice);
    if (outages.happenedSince(epoch)) {
      Probes.all(life, dice);
    }
  }

  /** Records an outage that other lives have caused, so that a repetition has it too. */
  private void markOutage(List<Plan.Entry> done, int epoch) {
    if (outages.happenedSince(epoch) && !done.isEmpty() && done.getLast().kill() == null) {
      done.add(done.removeLast().with(new Plan.Kill(0, false)));
    }
  }

  @Override
  public void close() {
    try (servers) {
      outages.close();
    }
  }
}
