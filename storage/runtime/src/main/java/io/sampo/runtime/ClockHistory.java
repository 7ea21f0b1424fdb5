package io.sampo.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The steps of a wall clock. <i>Elapsed time</i> is monotonic time, summed over all runs of a node.
 * The clock's <i>offset</i> is its reading minus the elapsed time, and changes only when the clock
 * steps. Downtime cannot be told from a step forward, and counts as one.
 *
 * @param spans oldest first; the last one ends at the latest reading
 */
public record ClockHistory(List<Span> spans) {
  public static final ClockHistory EMPTY = new ClockHistory(List.of());

  /** Smaller changes of the offset come from reading two clocks one after the other. */
  private static final long MIN_STEP_MILLIS = 1_000;

  private static final int MAX_SPANS = 64;

  /** The bounds of the offset from the previous span's end until an elapsed time. */
  public record Span(long untilMillis, long minOffsetMillis, long maxOffsetMillis) {
    Span merge(Span other) {
      return new Span(
          Math.max(untilMillis, other.untilMillis),
          Math.min(minOffsetMillis, other.minOffsetMillis),
          Math.max(maxOffsetMillis, other.maxOffsetMillis));
    }
  }

  public ClockHistory {
    spans = List.copyOf(spans);
  }

  /** Returns the elapsed time of the latest reading. */
  long elapsedMillis() {
    return spans.isEmpty() ? 0 : spans.getLast().untilMillis();
  }

  /** Adds a reading of the clock. */
  ClockHistory with(long elapsedMillis, long wallMillis) {
    long offset = wallMillis - elapsedMillis;
    var next = new ArrayList<>(spans);
    if (!next.isEmpty()) {
      // The step may have happened at any time since the previous reading.
      var last = next.removeLast();
      next.add(new Span(elapsedMillis, last.minOffsetMillis(), last.maxOffsetMillis()));
    }
    if (next.isEmpty() || Math.abs(offset - next.getLast().minOffsetMillis()) > MIN_STEP_MILLIS) {
      next.add(new Span(elapsedMillis, offset, offset));
    }
    if (next.size() > MAX_SPANS) {
      mergeShortest(next);
    }
    return new ClockHistory(next);
  }

  /** Merging only widens bounds, so it can delay an expiry but never hasten one. */
  private static void mergeShortest(List<Span> spans) {
    int shortest = 1;
    for (int i = 2; i < spans.size() - 1; i++) {
      if (length(spans, i) < length(spans, shortest)) {
        shortest = i;
      }
    }
    var removed = spans.remove(shortest);
    spans.set(shortest - 1, spans.get(shortest - 1).merge(removed));
  }

  private static long length(List<Span> spans, int index) {
    return spans.get(index).untilMillis() - spans.get(index - 1).untilMillis();
  }

  /** Returns how far the clock is ahead of its slowest setting within the last period. */
  long leadMillis(long periodMillis) {
    long offset = spans.getLast().minOffsetMillis();
    return within(periodMillis).mapToLong(span -> offset - span.minOffsetMillis()).max().orElse(0);
  }

  /** Returns how far the clock is behind its fastest setting within the last period. */
  long lagMillis(long periodMillis) {
    long offset = spans.getLast().minOffsetMillis();
    return within(periodMillis).mapToLong(span -> span.maxOffsetMillis() - offset).max().orElse(0);
  }

  private Stream<Span> within(long periodMillis) {
    return spans.stream().filter(span -> elapsedMillis() - span.untilMillis() <= periodMillis);
  }
}
