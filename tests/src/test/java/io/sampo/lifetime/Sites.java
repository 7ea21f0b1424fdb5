package io.sampo.lifetime;

import com.google.common.collect.Lists;
import io.sampo.harness.Dice;
import io.sampo.harness.Options;
import io.sampo.harness.Waits;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/** A primary, its standby and their bucket, with the lives that go through their steps together. */
final class Sites implements AutoCloseable {
  /** About the number of times that all steps together let the lives advance. */
  private static final int PARTS = 14;

  final Path folder;
  final Bucket bucket = new Bucket();
  final Operator operator = new Operator(this);
  final Lives lives;
  final Results results;

  private Site primary;
  private Site standby;
  private volatile String step = "";

  /** Creates sites that are not started. */
  private Sites(Path folder, List<Plan> plans, Results results) {
    this.results = results;
    this.folder = folder;
    primary = new Site(folder, "east");
    standby = new Site(folder, "west");
    primary.addRemote(standby);
    standby.addRemote(primary);
    both().forEach(site -> bucket.serve(site.servers, site.name));
    lives =
        new Lives(
            plans.stream().map(plan -> new SiteLife(plan, primary)).toList(),
            (one, cause) -> results.add(one.fail(step, cause)));
  }

  /** Runs {@code ./dev faults lifetime --sites 2}: each group of seeds on sites of its own. */
  static void run(Path folder, Options options, Results results) {
    for (var plans : Lists.partition(Plan.all(options), options.parallel())) {
      long seed = plans.getFirst().seed();
      try (var sites = new Sites(folder.resolve("from-" + seed), plans, results)) {
        sites.takeSteps(options, new Dice(seed));
        sites.both().forEach(site -> results.addErrors(site.servers));
      }
    }
  }

  private void takeSteps(Options options, Dice dice) {
    var steps = new ArrayList<>(dice.shuffled(List.of(SiteStep.values())));
    steps.removeIf(options::omits);
    steps.sort(Comparator.comparing(step -> step == SiteStep.SECOND_PEER));
    try {
      take("START", this::start);
      for (var next : steps) {
        if (!lives.living().isEmpty()) {
          take(next.name(), () -> next.action.accept(this, dice.fork()));
        }
      }
    } catch (RuntimeException e) {
      lives.failAll(e);
    }
  }

  /** Runs a step, under the name that failures are reported in. */
  private void take(String name, Runnable action) {
    long began = System.nanoTime();
    step = name;
    lives.forEach(one -> one.life().client.note("# " + name + " with " + primary.name + " first"));
    action.run();
    checkCopies();
    System.out.printf("%s took %d s%n", name, Waits.since(began).toSeconds());
  }

  Site primary() {
    return primary;
  }

  Site standby() {
    return standby;
  }

  List<Site> both() {
    return List.of(primary, standby);
  }

  void swapRoles() {
    var former = primary;
    primary = standby;
    standby = former;
  }

  /** Starts the sites and the lives. */
  private void start() {
    onBoth(Servers::start);
    operator.follow(List.of());
    lives.forEach(SiteLife::create);
  }

  void onBoth(Consumer<Servers> action) {
    Waits.inParallel(both(), site -> action.accept(site.servers));
  }

  /** Lets each life take the next part of its plan. */
  void advance() {
    advance(lives);
  }

  void advance(Lives some) {
    some.forEach(one -> one.advance(PARTS));
  }

  StandbyCopy standbyOf(SiteLife one) {
    return new StandbyCopy(standby, one);
  }

  ArchivedMoment mark(SiteLife one) {
    return ArchivedMoment.mark(primary, one.life());
  }

  /** Requires the standby and the readers to catch up. */
  void checkCopies() {
    operator.deleteStopped();
    lives.forEach(one -> {
      one.reader.check(primary, one.life(), one.dice);
      standbyOf(one).awaitEqual();
    });
    operator.awaitNoDifference();
  }

  @Override
  public void close() {
    try (bucket) {
      both().forEach(Site::close);
    }
  }
}
