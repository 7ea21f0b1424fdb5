package io.sampo.storage.shard;

import io.sampo.storage.model.PointId;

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

  /** Mixes 64 bits with full avalanche (SplitMix64, variant 13 of Stafford's mixers). */
  private static long mixed(long value) {
    long mixed = (value + 0x9E3779B97F4A7C15L);
    mixed = (mixed ^ (mixed >>> 30)) * 0xBF58476D1CE4E5B9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
    return mixed ^ (mixed >>> 31);
  }
}
