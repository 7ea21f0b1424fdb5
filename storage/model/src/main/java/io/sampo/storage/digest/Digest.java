package io.sampo.storage.digest;

import java.util.Arrays;

/**
 * A checksum of a shard's content, for comparing replicas. Collisions have a probability of about
 * 2^-64 per bucket. It ignores write timestamps, tombstones and the order of points, payload keys
 * and vector names.
 *
 * @param points the number of points
 * @param buckets sums of point hashes, bucketed by id so that a mismatch narrows down the differing
 *     points
 */
public record Digest(long points, long[] buckets) {
  /**
   * The number of buckets in a digest. Each holds the sum of its points' hashes. The buckets take 2
   * KiB, and are enough to narrow down which points differ.
   */
  public static final int BUCKETS = 256;

  public Digest {
    if (buckets.length != BUCKETS) {
      throw new IllegalArgumentException("a digest has " + BUCKETS + " buckets");
    }
  }

  /** Returns the digest of the points of both, which must have no id in common. */
  public Digest plus(Digest other) {
    var sums = buckets.clone();
    Arrays.setAll(sums, bucket -> buckets[bucket] + other.buckets[bucket]);
    return new Digest(points + other.points, sums);
  }

  /** Returns the whole digest condensed to 16 hexadecimal digits. */
  public String summary() {
    long sum = points;
    for (long bucket : buckets) {
      sum = Long.rotateLeft(sum, 7) * 0x9E3779B97F4A7C15L + bucket;
    }
    return "%016x".formatted(sum);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Digest(var theirs, var sums)
        && points == theirs
        && Arrays.equals(buckets, sums);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(points) * 31 + Arrays.hashCode(buckets);
  }

  @Override
  public String toString() {
    return points + " points, " + Long.toHexString(Arrays.stream(buckets).sum());
  }
}
