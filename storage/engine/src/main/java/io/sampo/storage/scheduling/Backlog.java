package io.sampo.storage.scheduling;

/** Predicts the wait of a tenant's next read from the rate at which its waiting reads start. */
final class Backlog {
  /** At this many starts, the older half is forgotten. */
  private static final int MAX_STARTS = 64;

  /** A few slow reads say little about the others, so a young backlog predicts only this far. */
  private static final int MAX_AGES = 4;

  private int reads;
  private long sinceNanos;
  private int starts;
  private long startsSinceNanos;

  void add(long nowNanos) {
    if (reads++ == 0) {
      sinceNanos = nowNanos;
      starts = 0;
      startsSinceNanos = nowNanos;
    }
  }

  void start(long nowNanos) {
    reads--;
    if (++starts == MAX_STARTS) {
      starts /= 2;
      startsSinceNanos += (nowNanos - startsSinceNanos) / 2;
    }
  }

  void drop() {
    reads--;
  }

  long expectedWaitNanos(long nowNanos) {
    long nanosPerStart = (nowNanos - startsSinceNanos) / (starts + 1);
    return Math.min(reads * nanosPerStart, reads == 0 ? 0 : MAX_AGES * (nowNanos - sinceNanos));
  }
}
