package io.sampo.lifetime;

import io.sampo.harness.Dice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/**
 * Shortens a failing life. Each round runs variants side by side that lack a part of its steps, and
 * goes on with the shortest that fails in the same way.
 */
final class Shrinker {
  private static final int MAX_VARIANTS = 24;

  private Shrinker() {}

  static Failure shrink(Failure failure, int rounds, Function<List<Plan>, List<Failure>> runner) {
    var best = failure;
    for (int round = 0, idle = 0; round < rounds && idle < 2; round++) {
      var variants = variants(best.plan(), new Dice(round));
      var shorter =
          runner.apply(variants).stream()
              .filter(other -> other.kind().equals(failure.kind()))
              .min(Comparator.comparingInt(other -> size(other.plan())))
              .orElse(best);
      idle = size(shorter.plan()) < size(best.plan()) ? 0 : idle + 1;
      best = idle == 0 ? shorter : best;
    }
    return best;
  }

  private static int size(Plan plan) {
    return plan.entries().stream()
        .mapToInt(entry -> 2 + (entry.kill() == null ? 0 : 4) + (entry.overlaps() ? 1 : 0))
        .sum();
  }

  private static List<Plan> variants(Plan plan, Dice dice) {
    var all = plan.entries();
    var variants = new ArrayList<List<Plan.Entry>>();
    variants.add(all.stream().map(entry -> entry.with(null)).toList());
    variants.add(
        all.stream().map(e -> new Plan.Entry(e.step(), e.seed(), false, e.kill())).toList());
    for (int kept = 1; kept < all.size(); kept *= 3) {
      variants.add(all.subList(all.size() - kept, all.size()));
    }
    for (int i = 0; all.size() <= MAX_VARIANTS / 2 && i < all.size(); i++) {
      var without = new ArrayList<>(all);
      without.remove(i);
      variants.add(without);
    }
    // Faults need few kinds of step, so keep the last step and a random choice of kinds or steps.
    while (variants.size() < MAX_VARIANTS && !all.isEmpty()) {
      int share = dice.between(2, 8);
      var kinds = Arrays.stream(Step.values()).filter(_ -> dice.below(10) < share).toList();
      boolean byKind = dice.oneIn(2);
      variants.add(
          all.stream()
              .filter(entry ->
                  entry.equals(all.getLast())
                      || (byKind ? kinds.contains(entry.step()) : dice.below(10) < share))
              .toList());
    }
    return variants.stream().distinct().filter(one -> !one.equals(all)).map(plan::with).toList();
  }
}
