package io.sampo.lifetime;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SplittableRandom;

/** The random choices of one step. Not thread-safe. */
final class Dice {
  private final SplittableRandom random;

  Dice(long seed) {
    random = new SplittableRandom(seed);
  }

  long seed() {
    return random.nextLong();
  }

  /** Returns dice whose use does not affect later choices, which keeps those when steps shrink. */
  Dice fork() {
    return new Dice(seed());
  }

  int below(int bound) {
    return (int) (random.nextDouble() * bound);
  }

  int between(int first, int last) {
    return first + below(last - first + 1);
  }

  boolean oneIn(int cases) {
    return below(cases) == 0;
  }

  <T> T pick(Collection<T> choices) {
    return List.copyOf(choices).get(below(choices.size()));
  }

  /** Returns from one to {@code most} of the choices, or none if there are none. */
  <T> List<T> some(Collection<T> choices, int most) {
    var own = fork();
    var left = new ArrayList<>(choices);
    var taken = new ArrayList<T>();
    for (int count = own.between(1, most); count > 0 && !left.isEmpty(); count--) {
      taken.add(left.remove(own.below(left.size())));
    }
    return taken;
  }
}
