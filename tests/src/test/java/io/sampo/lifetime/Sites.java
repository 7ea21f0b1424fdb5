package io.sampo.lifetime;

import io.sampo.harness.Waits;
import java.nio.file.Path;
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
  Sites(Path folder, List<Plan> plans, Results results) {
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
  void start() {
    onBoth(Servers::start);
    operator.follow(List.of());
    lives.forEach(SiteLife::create);
  }

  void onBoth(Consumer<Servers> action) {
    Waits.inParallel(both(), site -> action.accept(site.servers));
  }

  /** Names the step that failures are reported in. */
  void begin(String name) {
    step = name;
    lives.forEach(one -> one.life().client.note("# " + name + " with " + primary.name + " first"));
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
