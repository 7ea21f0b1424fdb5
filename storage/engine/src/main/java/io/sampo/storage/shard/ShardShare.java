package io.sampo.storage.shard;

/**
 * The part that one shard has in a search of several shards, whose hits are merged.
 *
 * @param fraction the part of its shard key's points that hash to the shard, above 0 and at most 1
 * @param mergedLimit the number of hits that the merge keeps
 * @param merge identifies the merge among those of the coordinating peer, or is {@link #ALONE}. A
 *     shard may omit a hit if other shards with the same value return {@code mergedLimit} better
 *     ones.
 */
public record ShardShare(double fraction, int mergedLimit, long merge) {
  /** The {@code merge} of a shard whose hits must not depend on those of other shards. */
  public static final long ALONE = 0;

  /** The share of searches in which some shard has as many of the merged hits as its limit. */
  private static final double SECOND_ROUND_RATE = 0.01;

  /** A larger limit is scaled from this one, which bounds the work and errs on the safe side. */
  private static final int MAX_COMPUTED_LIMIT = 512;

  /**
   * Returns the number of hits to ask the shard for. If ids are independent of the query, the
   * number of merged hits that come from the shard has a binomial distribution, and rarely reaches
   * this limit.
   */
  public int shardLimit() {
    if (fraction >= 1 || mergedLimit == 0) {
      return mergedLimit;
    }
    int trials = Math.min(mergedLimit, MAX_COMPUTED_LIMIT);
    int limit = 0;
    // The probabilities of exactly `limit` hits and of at least as many. After an underflow of the
    // first, the second stays at 1, so the shard is asked for all hits.
    double exactly = Math.pow(1 - fraction, trials);
    double atLeast = 1;
    exactly = exactly < Double.MIN_NORMAL ? 0 : exactly;
    while (limit < trials && atLeast > SECOND_ROUND_RATE * fraction) {
      atLeast -= exactly;
      exactly *= (trials - limit) / (limit + 1.0) * fraction / (1 - fraction);
      limit++;
    }
    return (int) Math.ceilDiv((long) limit * mergedLimit, trials);
  }

  /** Returns this share for a search whose hits must not depend on those of other shards. */
  public ShardShare alone() {
    return new ShardShare(fraction, mergedLimit, ALONE);
  }
}
