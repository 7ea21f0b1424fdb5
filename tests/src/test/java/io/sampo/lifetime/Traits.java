package io.sampo.lifetime;

import io.sampo.harness.Dice;
import io.sampo.harness.Options;

/**
 * What stays the same throughout a life.
 *
 * @param keyed whether the collection has shard keys
 * @param repeatsIds whether two shard keys have points with the same ids
 * @param defers whether it starts with {@code prevent_unoptimized}, and has enough points for that
 *     to hide some
 * @param cold whether its searches are to take the path for data beyond memory
 */
record Traits(
    int peers,
    boolean listener,
    boolean standalone,
    boolean keyed,
    boolean repeatsIds,
    boolean defers,
    boolean cold) {
  /** The least dimension with which a search can do without its graph. */
  private static final int COLD_DIMENSION = 64;

  static Traits draw(Dice dice, Options options) {
    boolean keyed = dice.below(5) < 2 && !options.omits("cluster");
    return new Traits(
        options.peers(),
        options.listeners > 0,
        options.omits("cluster"),
        keyed,
        dice.oneIn(2),
        dice.oneIn(5),
        options.omits("cache"));
  }

  Shape drawDense(Dice dice) {
    var shape = Shape.drawDense(dice);
    return cold
        ? new Shape(shape.kind(), COLD_DIMENSION, shape.distance(), shape.datatype())
        : shape;
  }

  int idsPerKey() {
    return (defers ? 3 : 1) * (keyed ? 12 : 24);
  }
}
