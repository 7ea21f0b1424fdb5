package io.sampo.cluster.raft;

import io.sampo.runtime.Backoff;
import java.time.Duration;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;

/**
 * Gives elections more time while they keep failing. The election timeout is short, so that a split
 * vote is soon repeated. But a vote takes two synced writes, and on slow disks every election would
 * be replaced by the next before its votes arrive.
 *
 * <p>A member counts its terms since it last knew one leader for a whole leader timeout. From the
 * third on, it starts no election for a <em>hold</em> after the term began, whether it is the
 * candidate or a voter. The hold doubles with each term. It never delays a vote, and safety does
 * not depend on it.
 *
 * <p>The voters' holds end in turn, half a hold apart, and the order rotates with the term. Random
 * ones would often end within one slow vote of each other. Confined to the Raft thread.
 */
final class ElectionBackoff {
  /** One split vote is usual, and must not slow down a failover. */
  private static final int TERMS_WITHOUT_HOLD = 2;

  private final long leaderTimeoutNanos;
  private final Backoff holds;
  private final RandomGenerator random;

  private int term;
  private int unstableTerms;
  private long leaderlessAtNanos;
  private long holdUntilNanos;

  ElectionBackoff(Duration leaderTimeout, RandomGenerator random, int term, long nowNanos) {
    this.leaderTimeoutNanos = leaderTimeout.toNanos();
    this.holds = Backoff.ofMillis(leaderTimeout.toMillis() / 4, 2 * leaderTimeout.toMillis());
    this.random = random;
    this.term = term;
    this.leaderlessAtNanos = nowNanos;
    this.holdUntilNanos = nowNanos;
  }

  /**
   * Records the member's state after a task.
   *
   * @param turn returns the number of voters whose holds end before this member's
   */
  void observe(int currentTerm, boolean hasLeader, IntSupplier turn, long nowNanos) {
    if (currentTerm != term && ++unstableTerms > TERMS_WITHOUT_HOLD) {
      long holdNanos = holds.after(unstableTerms - TERMS_WITHOUT_HOLD).toNanos();
      holdUntilNanos =
          nowNanos + holdNanos + turn.getAsInt() * holdNanos / 2 + random.nextLong(holdNanos / 8);
    }
    if (currentTerm != term || !hasLeader) {
      leaderlessAtNanos = nowNanos;
    } else if (nowNanos - leaderlessAtNanos > leaderTimeoutNanos) {
      unstableTerms = 0;
      holdUntilNanos = nowNanos;
    }
    term = currentTerm;
  }

  /** Returns true if this member must not start an election yet. */
  boolean isHolding(long nowNanos) {
    return holdUntilNanos - nowNanos > 0;
  }
}
