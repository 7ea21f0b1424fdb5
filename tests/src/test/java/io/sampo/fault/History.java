package io.sampo.fault;

import static java.util.stream.Collectors.groupingBy;

import io.sampo.fault.ConsistencyViolation.Kind;
import io.sampo.fault.RecordedWrite.ObservedOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Records all client reads and writes and checks them for consistency. Recording is thread-safe;
 * the check runs after the last operation.
 */
final class History {
  /** Maximum number of lines printed from a point's history. */
  private static final int LINES = 60;

  /** The manual's bound on the age of a write that a read misses in a partition. */
  private static final Duration MAX_STALENESS = Duration.ofSeconds(7);

  private final ConcurrentLinkedQueue<RecordedWrite> writes = new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<RecordedRead> reads = new ConcurrentLinkedQueue<>();

  void add(RecordedWrite write) {
    writes.add(write);
  }

  void add(RecordedRead read) {
    reads.add(read);
  }

  /** Adds a read of each of these points, as in {@link RecordedRead}. */
  void add(
      Collection<Long> points,
      Map<Long, ExpectedPoint> found,
      long begin,
      long end,
      boolean last,
      String where) {
    for (long point : points) {
      add(new RecordedRead(point, Optional.ofNullable(found.get(point)), begin, end, last, where));
    }
  }

  Collection<RecordedWrite> writes() {
    return writes;
  }

  Collection<RecordedRead> reads() {
    return reads;
  }

  /** Returns the violations found, at most one per read. */
  List<ConsistencyViolation> contradictions() {
    var changes = byPoint();
    var seen = reads.stream().collect(groupingBy(RecordedRead::point));
    List<ConsistencyViolation> all = new ArrayList<>();
    seen.forEach((point, ofPoint) -> {
      var written = changes.getOrDefault(point, List.of());
      var firstSeen = firstSeen(ofPoint);
      var withoutVector =
          written.stream()
              .filter(write -> !write.kind().touches(PointField.VECTOR))
              .map(RecordedWrite::value)
              .collect(Collectors.toSet());
      var cells = new EnumMap<PointField, PointFieldHistory>(PointField.class);
      for (var cell : PointField.values()) {
        cells.put(
            cell, new PointFieldHistory(cell, written, write -> placedBefore(write, firstSeen)));
      }
      ofPoint.forEach(read -> judge(read, cells, withoutVector).ifPresent(all::add));
    });
    all.sort(Comparator.comparingLong(ConsistencyViolation::at));
    return all;
  }

  /**
   * Checks the states of one point that a consumer has received, in their order. No field may get a
   * value whose write had ended before that of an earlier value began, a deleted version that was
   * complete when it was first seen may not return, and only a deletion may remove a point.
   */
  Optional<ConsistencyViolation> findRegression(List<RecordedRead> states) {
    var byValue = new HashMap<Long, RecordedWrite>();
    writes.forEach(write -> byValue.put(write.value(), write));
    var latest = new EnumMap<PointField, RecordedWrite>(PointField.class);
    var complete = new HashSet<Long>();
    var deleted = new HashSet<Long>();
    for (var state : states) {
      long version = PointField.VECTOR.in(state.found());
      if (state.found().isEmpty()) {
        deleted.addAll(complete);
        var upsert = latest.get(PointField.VECTOR);
        if (upsert != null && !mayBeDeleted(upsert, state)) {
          return Optional.of(found(Kind.REGRESSED, state, "nothing deleted " + line(upsert)));
        }
      } else if (deleted.contains(version)) {
        return Optional.of(found(Kind.REGRESSED, state, "it was deleted before"));
      } else if (byValue.containsKey(version)
          && byValue.get(version).placedBefore() < state.begin()) {
        complete.add(version);
      }
      for (var field : PointField.values()) {
        var write = byValue.get(field.in(state.found()));
        var before = latest.get(field);
        if (write != null && before != null && write.placedBefore() < before.begin()) {
          return Optional.of(found(Kind.REGRESSED, state, field + " was that of " + line(before)));
        }
        if (write != null && (before == null || write.begin() > before.begin())) {
          latest.put(field, write);
        }
      }
    }
    return Optional.empty();
  }

  private boolean mayBeDeleted(RecordedWrite upsert, RecordedRead state) {
    return writes.stream()
        .filter(write ->
            write.kind() == RecordedWrite.Kind.DELETE
                || write.kind() == RecordedWrite.Kind.DELETE_IF)
        .anyMatch(write ->
            write.mayTakeEffect()
                && write.points().contains(state.point())
                && write.placedBefore() >= upsert.begin()
                && write.begin() <= state.end());
  }

  /** Returns, for each value, the earliest end of a read that returned it. */
  private static Map<Long, Long> firstSeen(List<RecordedRead> reads) {
    var firstSeen = new HashMap<Long, Long>();
    for (var read : reads) {
      for (var cell : PointField.values()) {
        firstSeen.merge(cell.in(read.found()), read.end(), Math::min);
      }
    }
    return firstSeen;
  }

  private static long placedBefore(RecordedWrite write, Map<Long, Long> firstSeen) {
    return Math.min(
        write.placedBefore(), firstSeen.getOrDefault(write.value(), RecordedWrite.NEVER));
  }

  private Map<Long, List<RecordedWrite>> byPoint() {
    record Of(long point, RecordedWrite write) {}
    return writes.stream()
        .flatMap(write -> write.points().stream().map(point -> new Of(point, write)))
        .collect(groupingBy(Of::point, Collectors.mapping(Of::write, Collectors.toList())));
  }

  private static Optional<ConsistencyViolation> judge(
      RecordedRead read, Map<PointField, PointFieldHistory> cells, Set<Long> withoutVector) {
    for (var cell : cells.entrySet()) {
      long value = cell.getKey().in(read.found());
      if (!cell.getValue().wasWritten(value, read)) {
        return Optional.of(found(Kind.MADE_UP, read, cell.getKey() + " " + value));
      }
      var missing = cell.getValue().missing(value, read);
      if (missing.isPresent()) {
        var old =
            cell.getValue().missingBefore(value, read, read.begin() - MAX_STALENESS.toNanos());
        return Optional.of(
            old.isPresent() && !read.last()
                ? notSeen(Kind.OUTDATED, read, cell.getKey(), old.get())
                : notSeen(kind(read, missing.get()), read, cell.getKey(), missing.get()));
      }
    }
    long number = PointField.N.in(read.found());
    return number != PointField.ABSENT
            && !withoutVector.contains(number)
            && number != PointField.VECTOR.in(read.found())
        ? Optional.of(found(Kind.TORN, read, "the vector of one change, the payload of another"))
        : Optional.empty();
  }

  private static ConsistencyViolation notSeen(
      Kind kind, RecordedRead read, PointField cell, RecordedWrite missing) {
    return new ConsistencyViolation(
        kind,
        read.point(),
        missing.begin(),
        read.begin(),
        read.end(),
        line(read) + ": " + cell + " is not what " + line(missing) + " left");
  }

  private static Kind kind(RecordedRead read, RecordedWrite missing) {
    if (read.found().isEmpty() && !missing.kind().isUnconditional()) {
      return read.last() ? Kind.GONE : Kind.MISSED;
    }
    if (!read.last()) {
      return Kind.STALE;
    }
    return missing.kind() == RecordedWrite.Kind.DELETE && read.found().isPresent()
        ? Kind.BACK
        : Kind.LOST;
  }

  private static ConsistencyViolation found(Kind kind, RecordedRead read, String what) {
    return new ConsistencyViolation(
        kind, read.point(), 0, read.begin(), read.end(), line(read) + ": " + what);
  }

  /** Returns a point's history until shortly after the given time, one operation per line. */
  String of(long point, long until) {
    record Line(long begin, String text) {}
    var seen = firstSeen(reads.stream().filter(read -> read.point() == point).toList());
    var lines =
        Stream.concat(
                writes.stream()
                    .filter(write -> write.points().contains(point))
                    // A peer that is down would fill the lines with its refused connections.
                    .filter(write ->
                        write.heard() != ObservedOutcome.REJECTED
                            || seen.containsKey(write.value()))
                    .map(write -> new Line(write.begin(), line(write))),
                reads.stream()
                    .filter(read -> read.point() == point)
                    .map(read -> new Line(read.begin(), line(read))))
            .filter(line -> line.begin() <= until)
            .sorted(Comparator.comparingLong(Line::begin))
            .map(Line::text)
            .toList();
    return String.join("\n", lines.subList(Math.max(0, lines.size() - LINES), lines.size()));
  }

  private static String line(RecordedWrite write) {
    return "[%s %s] %s %d%s %s at %s"
        .formatted(
            millis(write.begin()),
            millis(write.end()),
            write.kind(),
            write.value(),
            write.kind().compares() ? " expecting " + write.expected() : "",
            write.heard(),
            write.where());
  }

  private static String line(RecordedRead read) {
    return "[%s %s] %s %s at %s"
        .formatted(
            millis(read.begin()),
            millis(read.end()),
            read.last() ? "in the end" : "seen",
            read.found().map(ExpectedPoint::toString).orElse("nothing"),
            read.where());
  }

  private static String millis(long nanos) {
    return "%.1f".formatted(nanos / (double) TimeUnit.MILLISECONDS.toNanos(1));
  }
}
