package io.sampo.fault;

/**
 * A consistency violation that no ordering of the writes explains.
 *
 * @param changed start time of the write that is not visible, or 0 if no write is involved
 * @param begin start time of the read
 * @param at time of the observation
 */
record ConsistencyViolation(Kind kind, long point, long changed, long begin, long at, String what) {
  enum Kind {
    /** An acknowledged write is missing from the final state. */
    LOST,
    /** An acknowledged update of a point that had to exist is missing from the final state. */
    GONE,
    /** Like {@code GONE}, but observed before the end of the run. */
    MISSED,
    /** A deleted point is present in the final state. */
    BACK,
    /** A read misses a write that completed before the read began. */
    STALE,
    /** Like {@code STALE}, for a write that completed longer ago than a partition allows. */
    OUTDATED,
    /** A condition had two winners, or a loser has changed its point. */
    SECOND_WINNER,
    /** A read returned a value that was never written, or written only later. */
    MADE_UP,
    /** A write is only partially visible. */
    TORN,
    /** No sequential order of a point's operations explains their results. */
    NOT_LINEARIZABLE,
    /** The linearizability checker failed or ran out of time. */
    UNCHECKED,
    /** A repeated request with the same idempotency key had another result. */
    OTHER_RESULT,
    /** The change stream has delivered an older state of a point after a newer one. */
    REGRESSED,
    /** The change stream has reported a gap, although its history was retained. */
    GAP,
    /** Replicas have diverged. */
    UNEQUAL,
    /** An acknowledged change of a collection is lost, or a rejected one has happened. */
    METADATA,
    /** The cluster did not recover in time. */
    NOT_WELL
  }

  /** Creates a cluster-wide violation that concerns no single point. */
  static ConsistencyViolation of(Kind kind, String what) {
    return new ConsistencyViolation(kind, -1, 0, 0, 0, what);
  }

  @Override
  public String toString() {
    return point < 0 ? kind + ": " + what : "%s, point %d: %s".formatted(kind, point, what);
  }
}
