package io.sampo.lifetime;

import com.google.common.collect.Sets;
import io.sampo.harness.Dice;
import io.sampo.harness.Json;
import io.sampo.harness.Violation;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One seed on two sites: its life on the primary, and its copies. One thread uses it at a time. */
final class SiteLife {
  /** The steps of a life that both sites treat alike. */
  private static final Set<Step> STEPS =
      Sets.union(
          EnumSet.range(Step.UPSERT, Step.BATCH),
          EnumSet.of(
              Step.SPARSE_SETTINGS,
              Step.ADD_VECTOR,
              Step.DROP_VECTOR,
              Step.REPLACE_VECTOR,
              Step.CREATE_INDEX,
              Step.DROP_INDEX,
              Step.CREATE_KEY,
              Step.DROP_KEY,
              Step.RESHARD));

  final Dice dice;
  final StreamCopy reader = new StreamCopy();

  private final Plan plan;
  private final List<String> log = new ArrayList<>();
  private Life life;
  private int taken;
  private boolean hasFailed;

  SiteLife(Plan drawn, Site primary) {
    // Deferred points would hide on each copy for another time.
    var given = drawn.traits();
    var traits = new Traits(1, false, false, given.keyed(), given.repeatsIds(), false, false);
    var entries = drawn.entries().stream().filter(entry -> STEPS.contains(entry.step())).toList();
    plan = new Plan(drawn.seed(), traits, entries);
    dice = new Dice(~plan.seed());
    life = primary.newLife("s" + plan.seed(), traits);
  }

  Life life() {
    return life;
  }

  boolean hasFailed() {
    return hasFailed;
  }

  void create() {
    createWithAlias(dice.oneIn(3) ? life.newName() : null);
  }

  /** Always draws the same definition: no failback replaces a collection's unnamed vector. */
  private void createWithAlias(@Nullable String alias) {
    life.alias = null;
    DefinitionSteps.create(life, new Dice(plan.seed()));
    DefinitionSteps.patch(life, dice, Map.of(Setting.CHANGES, Json.object("retain_sec", 3_600)));
    if (alias != null) {
      AccessSteps.pointAlias(life, alias);
    }
    life.check();
  }

  /** Deletes the collection, and creates another with its names. */
  void recreate() {
    var alias = life.alias;
    life.abandon();
    createWithAlias(alias);
    reader.allowGap();
  }

  /** Goes on in a new collection, which takes the alias. Returns the former one. */
  String moveAlias() {
    var former = life.collection;
    life.collection = life.newName();
    createWithAlias(life.alias);
    reader.allowGap();
    return former;
  }

  /** Creates and fills a collection in which the life does not go on. */
  Life createOther(Site site) {
    var other = site.newLife("s" + plan.seed(), plan.traits());
    DefinitionSteps.create(other, dice.fork());
    other.check();
    return other;
  }

  /** Takes the next of about so many equal parts of the plan. */
  void advance(int parts) {
    var entries = plan.entries();
    int end = Math.min(entries.size(), taken + Math.ceilDiv(entries.size(), parts));
    for (var entry : entries.subList(taken, end)) {
      life.client.note("# " + entry.step());
      life.overlaps = entry.overlaps();
      taken++;
      entry.step().action.accept(life, new Dice(entry.seed()));
    }
    life.overlaps = false;
    life.shards.awaitQuiet();
    life.check();
  }

  /** Returns a life that expects this state under this life's names on a site. */
  Life lifeOn(Site site, Model model) {
    var other = site.newLife("s" + plan.seed(), plan.traits());
    other.collection = life.collection;
    other.alias = life.alias;
    other.model = model;
    return other;
  }

  /** Goes on from a state that a site must have, with a history that the reader may not share. */
  void goOn(Site site, Model model) {
    log.addAll(life.client.log());
    life = lifeOn(site, model);
    reader.allowGap();
    life.check();
  }

  /** Deletes points, and undoes that as the manual says: restore, delete, alias. */
  void undoMistake(Site primary) {
    var moment =
        primary.hasDamagedStore
            ? ArchivedMoment.awaitRestorable(primary, this)
            : ArchivedMoment.mark(primary, life);
    var name = life.address();
    life.writer.write(dice.fork(), Route.DELETE);
    var target = life.newName();
    Restores.run(life, target, moment.restoreAs(target));
    Copies.goOnIn(life, target, new Original(name, List.of(moment.model()), null, null));
    AccessSteps.pointAlias(life, name);
    reader.allowGap();
  }

  /** Runs a comparison, and names the copy in its violation. */
  static void checking(String copy, Runnable comparison) {
    try {
      comparison.run();
    } catch (Violation e) {
      throw new Violation(copy + " differs", String.valueOf(e.getMessage()));
    }
  }

  /** Ends this life. */
  Failure fail(String during, RuntimeException e) {
    hasFailed = true;
    var violation = Violation.of(e);
    return new Failure(
        plan.with(plan.entries().subList(0, taken)),
        violation.kind(),
        "in " + during + ": " + violation.getMessage(),
        Stream.concat(log.stream(), life.client.log().stream()).toList());
  }
}
