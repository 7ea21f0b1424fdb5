package io.sampo.cluster.raft;

import io.sampo.runtime.ByteReader;
import io.sampo.runtime.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Identifies the entries of a Raft log, also compacted ones, by the leaders that wrote them.
 *
 * <p>A <i>tenure</i> is one leader's time in office. Members that start from old copies of their
 * disks reuse terms, so each tenure also has a random id. Two logs with the same tenure at an index
 * are equal up to that index. What is unknown never counts as a difference.
 *
 * @param tenures the latest ones, oldest first. Entries before the first are unknown
 * @param end the index of the last entry
 */
public record LogHistory(List<Tenure> tenures, long end) {
  public static final LogHistory UNKNOWN = new LogHistory(List.of(), 0);

  static final int MAX_TENURES = 256;

  private static final int TENURE_BYTES = Long.BYTES + Integer.BYTES + Long.BYTES;

  public LogHistory {
    tenures = List.copyOf(tenures);
  }

  /**
   * The entries of one leader.
   *
   * @param start the index of the first one that is known
   * @param id {@link #NO_ID} if a release before 0.6.0 has written or passed on its first entry
   */
  public record Tenure(long start, int term, long id) {
    static final long NO_ID = 0;

    private boolean reusesTermOf(Tenure other) {
      return term == other.term && id != other.id && id != NO_ID && other.id != NO_ID;
    }
  }

  /** Returns true if neither history continues the other. */
  public boolean conflictsWith(LogHistory other) {
    long index = Math.min(end, other.end);
    return at(index)
        .flatMap(
            own -> other.at(index).filter(its -> own.term != its.term || own.reusesTermOf(its)))
        .isPresent();
  }

  /** Returns true if this history certainly does not have all entries of the other. */
  boolean lacks(LogHistory other) {
    return !other.tenures.isEmpty() && (end < other.end || conflictsWith(other));
  }

  /** Returns the first index at which the two have different entries of the same term. */
  OptionalLong findReusedTerm(LogHistory other) {
    return Stream.concat(tenures.stream(), other.tenures.stream())
        .mapToLong(Tenure::start)
        .filter(index ->
            at(index).flatMap(own -> other.at(index).filter(own::reusesTermOf)).isPresent())
        .min();
  }

  /** Adds an entry. Those between the end and its index belong to the last tenure. */
  LogHistory append(long index, int term, long id) {
    assert index > end : "rewrites entry " + index;
    if (!tenures.isEmpty() && tenures.getLast().term == term) {
      return extendTo(index);
    }
    var next = new ArrayList<>(tenures);
    next.add(new Tenure(index, term, id));
    return new LogHistory(next.subList(Math.max(0, next.size() - MAX_TENURES), next.size()), index);
  }

  /** Continues the last tenure up to the index, unless the history ends later. */
  LogHistory extendTo(long index) {
    return index <= end ? this : new LogHistory(tenures, index);
  }

  /** Leaves out the tenures that end before the index. */
  LogHistory since(long index) {
    return new LogHistory(tenures.subList(Math.max(0, positionOf(index)), tenures.size()), end);
  }

  private Optional<Tenure> at(long index) {
    int position = positionOf(index);
    return position < 0 || index > end ? Optional.empty() : Optional.of(tenures.get(position));
  }

  private int positionOf(long index) {
    int position = tenures.size() - 1;
    while (position >= 0 && tenures.get(position).start > index) {
      position--;
    }
    return position;
  }

  ByteWriter writeTo(ByteWriter out) {
    out.list(tenures, tenure -> out.int64(tenure.start).int32(tenure.term).int64(tenure.id));
    return out.int64(end);
  }

  static LogHistory readFrom(ByteReader in) {
    var tenures = in.list(TENURE_BYTES, () -> new Tenure(in.count(), in.count32(), in.int64()));
    return new LogHistory(tenures, in.count());
  }
}
