package io.sampo.storage.engine;

import io.sampo.storage.shard.LinkLender.Inquiry;
import io.sampo.storage.shard.LinkLender.Offer;
import java.time.Duration;

/** The pure decisions of a {@link LinkBorrower}. */
final class BorrowingRules {
  /** Linking fewer rows takes less time than waiting for another replica. */
  static final int MIN_ROWS = 4096;

  /**
   * The share of a lent graph's rows that must match. Each missing row has dozens of others select
   * their links again, which costs time and some recall.
   */
  private static final double MIN_MATCHING_SHARE = 0.98;

  /** The same as a sample estimates it, with room for the sample's error. */
  private static final double MIN_ESTIMATED_SHARE = 0.75;

  /** About three standard errors of the difference between two checks of hard data. */
  private static final double MAX_RECALL_LOSS = 0.3;

  /** The lender may get the write or the settings that made the build due this much later. */
  private static final Duration MAX_LAG = Duration.ofSeconds(2);

  private BorrowingRules() {}

  /** Returns true if the lender is about to link a good part of the sampled points. */
  static boolean isPending(Inquiry inquiry, Offer offer) {
    return offer.pending() > inquiry.ids().size() / 4;
  }

  /** Returns true if a borrower that got this offer after {@code waited} should ask again. */
  static boolean isWorthWaiting(Inquiry inquiry, Offer offer, Duration waited) {
    return isPending(inquiry, offer)
        || (offer.linked() < inquiry.ids().size() / 2 && waited.compareTo(MAX_LAG) < 0);
  }

  /**
   * Returns true if the offer saves at least half of a build. It then has fewer than twice the
   * borrower's rows, which bounds the memory for it.
   *
   * @param rows the borrower's rows that have the vector
   * @param reusable those of them that have links in one of its own graphs
   */
  static boolean isWorthFetching(Inquiry inquiry, Offer offer, int rows, int reusable) {
    double matching = rows * Math.min(1, (double) offer.linked() / inquiry.ids().size());
    return offer.rows() > 0
        && matching >= MIN_ESTIMATED_SHARE * offer.rows()
        && matching - reusable >= (rows - reusable) / 2.0;
  }

  /** Returns true if a fetched graph with {@code linked} rows should be used. */
  static boolean isWorthUsing(int linked, int matching, int reusable) {
    return matching >= MIN_MATCHING_SHARE * linked && matching > reusable;
  }

  /** Allows for ten builds of this size, because the lender may first build for other shards. */
  static Duration maxWait(long rows) {
    return Duration.ofSeconds(30).plusMillis(rows);
  }

  /** Allows for about as long as a local build takes. */
  static Duration maxFetch(long rows) {
    return Duration.ofSeconds(10).plusMillis(rows / 10);
  }

  /** Returns the recall below which a graph with these links is built again without them. */
  static double minRecall(Offer offer) {
    return offer.recall() - MAX_RECALL_LOSS;
  }
}
