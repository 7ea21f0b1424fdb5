package io.sampo.lifetime;

import io.sampo.harness.Dice;
import io.sampo.harness.Options;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The steps of one seed. The collection is created before them, from {@code seed}. */
record Plan(long seed, Traits traits, List<Entry> entries) {
  private static final int STEPS_PER_KILL = 100;
  private static final int STEPS_PER_STORY = 50;

  /** Sequences that single draws would seldom give. Each place has one of its steps. */
  private static final List<List<List<Step>>> STORIES =
      stories(
          """
          BACKUP|SNAPSHOT SPARSE_SETTINGS|SETTINGS UPSERT RESTORE
          BACKUP|SNAPSHOT CREATE_INDEX UPSERT|SET_PAYLOAD RESTORE
          MOMENT ADD_VECTOR|REPLACE_VECTOR|CREATE_INDEX|RESHARD UPSERT MOMENT RESTORE
          SPARSE_SETTINGS UPDATE_VECTORS DELETE_VECTORS REPEAT_VECTORS
          PREPARE_MOVE ADD_VECTOR|REPLACE_VECTOR|CREATE_INDEX UPSERT BATCH MOVE_TENANT AWAIT_SHARDS RETRY
          BATCH RESHARD AWAIT_SHARDS|REPLACE_VECTOR|CREATE_INDEX|BACKUP RETRY
          RESHARD|MOVE_TENANT|ROLL_BACK_SHARDS|FORK UPSERT RESTORE_FROM_LISTENER
          EXPIRY DELETE EXPIRY
          IDLE SETTINGS|REPLACE_VECTOR|CREATE_INDEX|BACKUP|FORK
          """);

  /** What a planned kill falls into. These steps commit first, and change the shards afterwards. */
  private static final List<List<List<Step>>> KILLED =
      stories(
          """
          DROP_VECTOR|ADD_VECTOR|REPLACE_VECTOR
          ADD_VECTOR UPSERT DROP_VECTOR
          CREATE_INDEX CREATE_INDEX CREATE_INDEX
          EXPIRE_WHILE_IDLE|EXPIRE_MANY_IDLE_SHARDS
          SETTINGS|DROP_INDEX|CREATE_KEY|DROP_KEY
          RESHARD|MOVE_TENANT|FORK|BACKUP|MOVE_REPLICA
          BACKUP|SNAPSHOT|MOMENT UPSERT RESTORE
          """);

  /**
   * A step with its choices.
   *
   * @param overlaps whether writes run beside it, if it allows that
   */
  record Entry(Step step, long seed, boolean overlaps, @Nullable Kill kill) {
    Entry with(@Nullable Kill other) {
      return new Entry(step, seed, overlaps, other);
    }
  }

  /**
   * An outage inside a step.
   *
   * @param skipped the number of changes that are sent before the one that it falls into
   * @param late whether that change is sent while a peer is down, instead of just before
   */
  record Kill(int skipped, boolean late) {}

  private static List<List<List<Step>>> stories(String lines) {
    return lines.lines().map(line -> story(line.split(" "))).toList();
  }

  private static List<List<Step>> story(String... places) {
    return Arrays.stream(places)
        .map(place -> Arrays.stream(place.split("\\|")).map(Step::valueOf).toList())
        .toList();
  }

  /** Returns the plans of all seeds. */
  static List<Plan> all(Options options) {
    return options.seeds().mapToObj(seed -> draw(seed, options)).toList();
  }

  static Plan draw(long seed, Options options) {
    var dice = new Dice(seed);
    var traits = Traits.draw(dice, options);
    // Each life favours some steps and neglects others, which makes rare combinations likelier.
    var weights = new EnumMap<Step, Integer>(Step.class);
    for (var step : Step.values()) {
      weights.put(step, step.fits(traits) ? step.weight * dice.pick(List.of(1, 2, 2, 6)) : 0);
    }
    var killedAt = new TreeSet<Integer>();
    for (int i = 0; i < Math.ceilDiv(options.steps(), STEPS_PER_KILL); i++) {
      killedAt.add(dice.below(options.steps()));
    }
    var entries = new ArrayList<Entry>();
    while (entries.size() < options.steps()) {
      boolean killed = !killedAt.isEmpty() && killedAt.first() <= entries.size();
      var steps =
          (killed ? !dice.oneIn(4) : dice.oneIn(STEPS_PER_STORY))
              ? tell(dice, killed ? KILLED : STORIES, traits)
              : List.of(dice.weighted(weights));
      steps.forEach(step -> entries.add(new Entry(step, dice.seed(), dice.oneIn(4), null)));
      if (killed) {
        killedAt.removeFirst();
        var kill = new Kill(dice.oneIn(6) ? 1 : 0, dice.oneIn(3));
        entries.add(entries.removeLast().with(options.omits("kills") ? null : kill));
      }
    }
    entries.removeIf(entry -> options.omits(entry.step()));
    return new Plan(seed, traits, entries);
  }

  private static List<Step> tell(Dice dice, List<List<List<Step>>> stories, Traits traits) {
    var fitting =
        stories.stream()
            .map(story ->
                story.stream()
                    .map(place -> place.stream().filter(s -> s.fits(traits)).toList())
                    .toList())
            .filter(story -> story.stream().noneMatch(List::isEmpty))
            .toList();
    return dice.pick(fitting).stream().map(dice::pick).toList();
  }

  Plan with(List<Entry> others) {
    return new Plan(seed, traits, List.copyOf(others));
  }
}
