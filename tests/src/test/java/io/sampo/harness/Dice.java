package io.sampo.harness;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** The random choices of one step. Not thread-safe. */
public final class Dice {
  private final SplittableRandom random;

  public Dice(long seed) {
    random = new SplittableRandom(seed);
  }

  public long seed() {
    return random.nextLong();
  }

  /** Returns dice whose use does not affect later choices, which keeps those when steps shrink. */
  public Dice fork() {
    return new Dice(seed());
  }

  public int below(int bound) {
    return (int) (random.nextDouble() * bound);
  }

  public int between(int first, int last) {
    return first + below(last - first + 1);
  }

  public boolean oneIn(int cases) {
    return below(cases) == 0;
  }

  public <T> T pick(Collection<T> choices) {
    return List.copyOf(choices).get(below(choices.size()));
  }

  /** Picks a constant with a chance in proportion to its weight. */
  public <T extends Enum<T>> T weighted(Map<T, Integer> weights) {
    int left = below(weights.values().stream().mapToInt(Integer::intValue).sum());
    for (var entry : new EnumMap<>(weights).entrySet()) {
      left -= entry.getValue();
      if (left < 0) {
        return entry.getKey();
      }
    }
    throw new IllegalStateException("no choice has a weight");
  }

  public <T> List<T> shuffled(Collection<T> choices) {
    var all = new ArrayList<>(choices);
    Collections.shuffle(all, fork().random);
    return all;
  }

  /** Returns from one to {@code most} of the choices, or none if there are none. */
  public <T> List<T> some(Collection<T> choices, int most) {
    var own = fork();
    var left = new ArrayList<>(choices);
    var taken = new ArrayList<T>();
    for (int count = own.between(1, most); count > 0 && !left.isEmpty(); count--) {
      taken.add(left.remove(own.below(left.size())));
    }
    return taken;
  }

  /** Returns a duration of whole milliseconds below the bound. */
  public Duration upTo(Duration bound) {
    return Duration.ofMillis(below((int) bound.toMillis()));
  }
}
