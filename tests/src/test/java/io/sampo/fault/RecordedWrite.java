package io.sampo.fault;

import java.util.Set;

/**
 * A recorded write and its outcome.
 *
 * @param value positive and unique among all writes of a history
 * @param expected the value of {@link PointField#N} that a compare-and-set requires
 * @param begin start time in nanoseconds on the history's clock, like all times here
 * @param where the peer that received the write, and the request options
 */
record RecordedWrite(
    Kind kind,
    long value,
    long expected,
    Set<Long> points,
    long begin,
    long end,
    ObservedOutcome heard,
    String where) {

  /** A time later than any recorded time. */
  static final long NEVER = Long.MAX_VALUE;

  RecordedWrite {
    points = Set.copyOf(points);
  }

  /** The type of a write, which determines its effect on a point's fields. */
  enum Kind {
    UPSERT,
    OVERWRITE,
    SET_A,
    SET_B,
    DELETE,
    /** Deletes the point if it has the expected value. */
    DELETE_IF,
    /** Upserts the point if it has the expected value. */
    UPSERT_IF,
    /** Upserts the point if it is absent. */
    INSERT,
    SET_N,
    /** Like {@code SET_N}, if the point has the expected value. */
    SET_N_IF;

    /** Returns whether the write sets or clears the field. */
    boolean touches(PointField cell) {
      return switch (this) {
        case UPSERT, UPSERT_IF, INSERT, DELETE, DELETE_IF -> true;
        case SET_N, SET_N_IF -> cell == PointField.N;
        case OVERWRITE -> cell != PointField.VECTOR;
        case SET_A -> cell == PointField.A;
        case SET_B -> cell == PointField.B;
      };
    }

    /** Returns the field's value after the write. */
    long leaves(PointField cell, long value) {
      return switch (this) {
        case UPSERT, UPSERT_IF, INSERT ->
            cell == PointField.VECTOR || cell == PointField.N ? value : PointField.ABSENT;
        case OVERWRITE -> cell == PointField.O ? value : PointField.ABSENT;
        case SET_A, SET_B, SET_N, SET_N_IF -> value;
        case DELETE, DELETE_IF -> PointField.ABSENT;
      };
    }

    /**
     * Returns whether the effect is independent of the point's previous state, including its
     * absence.
     */
    boolean isUnconditional() {
      return this == UPSERT || this == DELETE;
    }

    /** Returns whether the write names an expected value. */
    boolean compares() {
      return this == DELETE_IF || this == UPSERT_IF || this == SET_N_IF;
    }
  }

  /** The outcome of a write, as far as the client knows. */
  enum ObservedOutcome {
    /** The write was applied and is visible to all readers. */
    APPLIED,
    /** The write is durable and will become visible. */
    LOGGED,
    /** The write's condition was false, so it had no effect. */
    UNMET,
    /** The server responded with an error. The write may have started, but does not start later. */
    FAILED,
    /** The write may have been applied, may be applied at any later time, or may never be. */
    UNKNOWN,
    /** The write never reached a server, or was rejected without any effect. */
    REJECTED;

    boolean isAcknowledged() {
      return this == APPLIED || this == LOGGED;
    }

    /** Returns whether the client cannot tell if the write takes effect. */
    boolean isOpen() {
      return this == FAILED || this == UNKNOWN;
    }
  }

  /**
   * Returns the time by which the write's position in the order is fixed, if it takes effect at
   * all.
   */
  long placedBefore() {
    return heard == ObservedOutcome.UNKNOWN ? NEVER : end;
  }

  boolean mayTakeEffect() {
    return heard.isAcknowledged() || heard.isOpen();
  }

  /** Returns whether a read that starts after this write ended must see it or a later write. */
  boolean isSeen() {
    return heard == ObservedOutcome.APPLIED && kind != Kind.DELETE_IF;
  }

  /** Returns whether the write must be reflected in the final state. */
  boolean isKept() {
    return isSeen() || (heard == ObservedOutcome.LOGGED && kind.isUnconditional());
  }
}
