package io.sampo.fault;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * All writes to one cell of one point, used to validate reads. A value is valid if its write began
 * before the read ended, and no write that must be visible falls entirely between the two in real
 * time. A write runs once, before its response and before the first read that saw it. This is
 * weaker than linearizability, so it reports no false violations.
 */
final class PointFieldHistory {
  /** For each value, the latest end time of the writes of that value, indexed by start time. */
  private final Map<Long, TreeMap<Long, Long>> placed = new HashMap<>();

  /** The latest-starting write among those that must be visible, indexed by end time. */
  private final TreeMap<Long, RecordedWrite> seen = new TreeMap<>();

  private final Optional<RecordedWrite> lastKept;

  /**
   * Builds the history from the writes that affect the cell.
   *
   * @param writes in any order
   * @param placedBefore the time by which a write's position in the order is fixed
   */
  PointFieldHistory(
      PointField cell, List<RecordedWrite> writes, ToLongFunction<RecordedWrite> placedBefore) {
    var touching = writes.stream().filter(write -> write.kind().touches(cell)).toList();
    placed.put(PointField.ABSENT, new TreeMap<>(Map.of(Long.MIN_VALUE, Long.MIN_VALUE)));
    touching.stream()
        .filter(RecordedWrite::mayTakeEffect)
        .sorted(Comparator.comparingLong(RecordedWrite::begin))
        .forEach(write -> place(cell, write, placedBefore.applyAsLong(write)));
    touching.stream()
        .filter(RecordedWrite::isSeen)
        .sorted(Comparator.comparingLong(RecordedWrite::end))
        .forEach(this::see);
    lastKept =
        touching.stream()
            .filter(RecordedWrite::isKept)
            .max(Comparator.comparingLong(RecordedWrite::begin));
  }

  private void place(PointField cell, RecordedWrite write, long placedBefore) {
    var same =
        placed.computeIfAbsent(
            write.kind().leaves(cell, write.value()), _ -> new TreeMap<Long, Long>());
    var before = same.lastEntry();
    same.put(
        write.begin(), Math.max(placedBefore, before == null ? Long.MIN_VALUE : before.getValue()));
  }

  private void see(RecordedWrite write) {
    var before = seen.lastEntry();
    boolean later = before == null || before.getValue().begin() < write.begin();
    seen.put(write.end(), later ? write : before.getValue());
  }

  /** Returns whether a write of this value began before the read ended. */
  boolean wasWritten(long value, RecordedRead read) {
    var same = placed.get(value);
    return same != null && same.lowerEntry(read.end()) != null;
  }

  /** Returns the write that the read should have seen instead, or empty if the value is valid. */
  Optional<RecordedWrite> missing(long value, RecordedRead read) {
    return read.last() ? unless(value, read, lastKept) : missingBefore(value, read, read.begin());
  }

  /** Like {@link #missing}, among the writes that ended before the given time. */
  Optional<RecordedWrite> missingBefore(long value, RecordedRead read, long time) {
    return unless(value, read, Optional.ofNullable(seen.lowerEntry(time)).map(Map.Entry::getValue));
  }

  /** Returns the write, unless the value can be its own or a later one's. */
  private Optional<RecordedWrite> unless(
      long value, RecordedRead read, Optional<RecordedWrite> write) {
    long placedBefore = Objects.requireNonNull(placed.get(value)).lowerEntry(read.end()).getValue();
    return write.filter(one -> placedBefore < one.begin());
  }
}
