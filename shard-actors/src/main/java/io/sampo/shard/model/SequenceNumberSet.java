package io.sampo.shard.model;

import java.util.ArrayList;
import java.util.List;

/**
 * An immutable set of one writer's sequence numbers (ticks). It is stored as a contiguous range
 * that starts at 1, plus any ranges after the first gap.
 *
 * @param upTo the last number before the first gap, or 0
 * @param beyond ranges after the first gap, ascending and not adjacent to each other or to {@code
 *     upTo}
 */
public record SequenceNumberSet(long upTo, List<Run> beyond) {
  public static final SequenceNumberSet NONE = new SequenceNumberSet(0, List.of());

  /** A range of sequence numbers, with both ends included. */
  public record Run(long from, long to) {
    public Run {
      if (from < 1 || to < from) {
        throw new IllegalArgumentException("no run of ticks: %d to %d".formatted(from, to));
      }
    }
  }

  public SequenceNumberSet {
    beyond = List.copyOf(beyond);
  }

  /** Returns the set of sequence numbers from 1 to {@code last}. */
  public static SequenceNumberSet upTo(long last) {
    return new SequenceNumberSet(last, List.of());
  }

  public boolean has(long tick) {
    if (tick <= upTo) {
      return true;
    }
    for (var run : beyond) {
      if (tick < run.from()) {
        return false;
      }
      if (tick <= run.to()) {
        return true;
      }
    }
    return false;
  }

  public SequenceNumberSet with(long tick) {
    return tick == upTo + 1 && beyond.isEmpty() ? upTo(tick) : with(new Run(tick, tick));
  }

  public SequenceNumberSet with(SequenceNumberSet other) {
    var all = other.upTo > 0 ? with(new Run(1, other.upTo)) : this;
    for (var run : other.beyond) {
      all = all.with(run);
    }
    return all;
  }

  private SequenceNumberSet with(Run added) {
    var runs = new ArrayList<Run>();
    if (upTo > 0) {
      runs.add(new Run(1, upTo));
    }
    runs.addAll(beyond);
    var merged = new ArrayList<Run>();
    var open = added;
    for (var run : runs) {
      if (run.to() + 1 < open.from()) {
        merged.add(run);
      } else if (open.to() + 1 < run.from()) {
        merged.add(open);
        open = run;
      } else {
        open = new Run(Math.min(open.from(), run.from()), Math.max(open.to(), run.to()));
      }
    }
    merged.add(open);
    var first = merged.getFirst();
    return first.from() == 1
        ? new SequenceNumberSet(first.to(), merged.subList(1, merged.size()))
        : new SequenceNumberSet(0, merged);
  }

  /** Returns true if this set is a superset of the other. */
  public boolean covers(SequenceNumberSet other) {
    if (other.upTo > upTo && !coversRun(new Run(1, other.upTo))) {
      return false;
    }
    return other.beyond.stream().allMatch(this::coversRun);
  }

  private boolean coversRun(Run wanted) {
    return wanted.to() <= upTo
        || beyond.stream().anyMatch(run -> run.from() <= wanted.from() && wanted.to() <= run.to())
        || (wanted.from() <= upTo && coversRun(new Run(upTo + 1, wanted.to())));
  }

  /** Returns the largest sequence number, or 0 if the set is empty. */
  public long last() {
    return beyond.isEmpty() ? upTo : beyond.getLast().to();
  }

  public long size() {
    return upTo + beyond.stream().mapToLong(run -> run.to() - run.from() + 1).sum();
  }
}
