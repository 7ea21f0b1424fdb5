package io.sampo.lifetime;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * What a read, or one of its prefetches, may find, and in which order.
 *
 * @param scorer returns the values that a version may have in the {@code order}: none if it cannot
 *     be a hit, and {@link #UNKNOWN} if its value also depends on other points
 * @param exact whether no better point may be left out
 */
record Ranking(
    Predicate<Version> filter,
    Function<Version, List<Double>> scorer,
    Order order,
    boolean exact,
    int offset,
    int limit,
    List<Ranking> prefetches) {
  static final List<Double> UNKNOWN = List.of(Double.NaN);

  /** The field of a hit that has its value, and whether the values fall, rise or are unordered. */
  enum Order {
    SCORE("score", -1),
    DIVERSE("score", 0),
    ASCENDING("order_value", 1),
    DESCENDING("order_value", -1),
    ID("id", 1),
    NONE("id", 0);

    final String field;
    final int sign;

    Order(String field, int sign) {
      this.field = field;
      this.sign = sign;
    }
  }

  /** Returns the ranking of a read that finds points by their ids. */
  static Ranking byId(Predicate<Version> filter, Order order, int limit) {
    return new Ranking(
        filter, version -> List.of((double) version.id()), order, true, 0, limit, List.of());
  }

  /** Returns the ranking of one group's hits. */
  Ranking within(int group, int size) {
    var member = filter.and(version -> version.group() == group);
    return new Ranking(member, scorer, order, exact, 0, size, prefetches);
  }

  /** Returns whether a version passes the filter, and that of at least one prefetch. */
  boolean matches(Version version) {
    return filter.test(version)
        && (prefetches.isEmpty() || prefetches.stream().anyMatch(one -> one.admits(version)));
  }

  boolean admits(Version version) {
    return matches(version) && !scorer.apply(version).isEmpty();
  }

  /** Returns how many hits there must be at least. */
  int fewestHits(Window window) {
    return fewestHits(window, _ -> true);
  }

  /** A filter also applies to the prefetches below it, so those get it as {@code outer}. */
  private int fewestHits(Window window, Predicate<Version> outer) {
    var both = outer.and(filter);
    int found = prefetches.isEmpty() ? window.countAlways(outer.and(this::admits)) : 0;
    for (var prefetch : prefetches) {
      int dropped = window.countEver(both.and(prefetch::admits).and(one -> !admits(one)));
      found = Math.max(found, prefetch.fewestHits(window, both) - dropped);
    }
    return Math.clamp(found - offset, 0, limit);
  }
}
