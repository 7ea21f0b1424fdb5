package io.sampo.lifetime;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.harness.Dice;
import io.sampo.harness.Options;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code ./dev faults lifetime} with fixed seeds. */
@Tag("extended")
class LifetimeFaultTest {
  /** The steps that so few seeds could miss. */
  private static final List<Step> RARE =
      List.of(
          Step.ALIAS,
          Step.CREATE_INDEX,
          Step.DROP_INDEX,
          Step.CREATE_KEY,
          Step.DROP_KEY,
          Step.SNAPSHOT,
          Step.RESTORE,
          Step.BACKUP,
          Step.RESTORE,
          Step.MOMENT,
          Step.RESTORE,
          Step.ROLL_BACK_SHARDS,
          Step.ABORT_FORK,
          Step.UNDELETE);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder = Path.of(".");

  @Test
  void collectionsEqualTheirModelsOnOneNode() {
    run("lifetime --seeds 6 --steps 50 --without expire_while_idle");
  }

  @Test
  @Tag("long")
  void moreSeedsUseEveryRoute() {
    var options = Options.parse("lifetime --from 101 --seeds 12 --steps 50");
    var plans =
        new ArrayList<>(Plan.all(options).stream().map(plan -> append(plan, RARE)).toList());
    plans.set(0, append(plans.get(0), List.of(Step.EXPORT_AND_LOAD)));
    plans.set(1, append(plans.get(1), List.of(Step.EXPIRE_WHILE_IDLE)));

    var changes =
        EnumSet.range(Route.CREATE_COLLECTION, Route.QUERY).stream()
            .filter(route -> !route.method().equals("GET"));
    assertThat(run(options, plans)).containsAll(changes.toList());
  }

  @Test
  void restoredDeletionsEqualTheirModels() {
    var options =
        Options.parse("lifetime --seeds 4 --steps 12 --shrink 0 --without expire_while_idle");
    var steps =
        List.of(
            Step.UPSERT, Step.UNDELETE, Step.UPSERT, Step.UNDROP_KEY, Step.UPSERT, Step.UNDELETE);
    var plans = Plan.all(options).stream().map(plan -> append(plan, steps)).toList();

    assertThat(plans).anyMatch(plan -> plan.traits().keyed());
    run(options, plans);
  }

  private static Plan append(Plan plan, List<Step> steps) {
    var dice = new Dice(plan.seed());
    var entries = new ArrayList<>(plan.entries());
    steps.stream()
        .filter(step -> step.fits(plan.traits()))
        .forEach(step -> entries.add(new Plan.Entry(step, dice.seed(), dice.oneIn(4), null)));
    return plan.with(entries);
  }

  @Test
  @Tag("long")
  void collectionsEqualTheirModelsOnAStandaloneNode() {
    run("lifetime --from 201 --seeds 8 --steps 70 --without cluster,expire_while_idle");
  }

  @Test
  @Tag("long")
  void collectionsEqualTheirModelsOnThreePeers() {
    run("lifetime --from 301 --seeds 8 --steps 50 --peers 3 --without expire_while_idle");
  }

  @Test
  @Tag("long")
  void snapshotsOfAllPeersAndOfAListenerEqualTheirModels() {
    var options =
        Options.parse(
            "lifetime --from 405 --seeds 2 --steps 5 --peers 3 --listeners 1 --without expire_while_idle");
    var steps =
        List.of(
            Step.RESTORE_RENUMBERED,
            Step.RESHARD,
            Step.UPSERT,
            Step.RESTORE_FROM_LISTENER,
            Step.UPSERT,
            Step.RESTORE,
            Step.RESTORE_FROM_LISTENER);
    var plans = Plan.all(options).stream().map(plan -> append(plan, steps)).toList();
    assertThat(plans)
        .anyMatch(plan -> plan.traits().keyed())
        .anyMatch(plan -> !plan.traits().keyed());
    run(options, plans);
  }

  private void run(String arguments) {
    var options = Options.parse(arguments);
    run(options, Plan.all(options));
  }

  /** Runs the plans, and returns the routes that they have used. */
  private Set<Route> run(Options options, List<Plan> plans) {
    try (var runner = new Runner(folder, options)) {
      runner.start();
      var results = new Results(folder);
      runner.run(plans, failure -> failure.ifPresent(results::add));

      results.addErrors(runner.servers);
      results.assertNone(options);
      assertThat(runner.restarts()).isPositive();
      return runner.servers.usedRoutes();
    }
  }
}
