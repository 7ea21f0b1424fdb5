package io.sampo.storage.shard;

import io.sampo.storage.hash.SplitMix64;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ScoredPoint;

/**
 * A pseudo-random order of points that depends only on a seed, so all shards and peers share it.
 * Any prefix is a random sample.
 */
public final class RandomSampleOrder {
  private RandomSampleOrder() {}

  /** Returns a point's pseudo-random sort key for sampling with this seed. Collisions are rare. */
  public static long place(long seed, PointId id) {
    return switch (id) {
      case PointId.Num(var value) -> mixed(seed ^ mixed(value));
      case PointId.Uuid(var high, var low) -> mixed(seed ^ mixed(high ^ mixed(~low)));
    };
  }

  /**
   * Returns the key by which the samples of several shards are merged. Keys are uniform in [0, 1).
   * A shard that has drawn its points sets their keys as scores, and other hits have the score 1.
   */
  public static double key(long seed, ScoredPoint hit) {
    return hit.score() < 1 ? hit.score() : fraction(place(seed, hit.id()));
  }

  /** Returns the number with this index in the seed's sequence of uniform numbers in [0, 1). */
  public static double uniform(long seed, long index) {
    return fraction(mixed(seed ^ mixed(index)));
  }

  private static double fraction(long place) {
    return ((place ^ Long.MIN_VALUE) >>> 11) * 0x1p-53;
  }

  /** Returns the output of SplitMix64 that follows the given state. */
  private static long mixed(long value) {
    return SplitMix64.mix(value + 0x9E3779B97F4A7C15L);
  }
}
