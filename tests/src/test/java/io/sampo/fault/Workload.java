package io.sampo.fault;

import io.sampo.fault.RecordedWrite.Kind;
import io.sampo.fault.RecordedWrite.ObservedOutcome;
import io.sampo.harness.Dice;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Chooses the operations of a round's clients. Thread-safe. */
sealed interface Workload {
  /** Number of points; ids start at 1. */
  int POINTS = 300;

  /** Returns, for each client of a peer, the percentage of its operations that are reads. */
  List<Integer> readPercentages();

  Duration nextPause(Dice dice);

  Set<Long> nextRead(Dice dice);

  PointWrite nextWrite(Dice dice, long value);

  /** Notes the value of {@link PointField#N} that a client has read. */
  void onRead(long point, long number);

  void onWrite(PointWrite write, ObservedOutcome outcome);

  /** Batches of all kinds of writes to many points, for the default consistency. */
  final class Batches implements Workload {
    /** Number of hot points, which receive half of all operations. */
    private static final int HOT = 25;

    private static final int MAX_BATCH = 4;
    private static final Map<Kind, Integer> KINDS =
        Map.of(
            Kind.UPSERT, 90,
            Kind.DELETE, 30,
            Kind.OVERWRITE, 24,
            Kind.SET_A, 23,
            Kind.SET_B, 23,
            Kind.DELETE_IF, 10);

    private record Seen(long point, long number) {}

    private volatile Seen seen = new Seen(1, 1);

    @Override
    public List<Integer> readPercentages() {
      return List.of(40, 40);
    }

    @Override
    public Duration nextPause(Dice dice) {
      return Duration.ofMillis(4);
    }

    @Override
    public Set<Long> nextRead(Dice dice) {
      return points(dice);
    }

    @Override
    public PointWrite nextWrite(Dice dice, long value) {
      var kind = dice.weighted(KINDS);
      var last = seen;
      return kind == Kind.DELETE_IF
          ? new PointWrite(kind, Set.of(last.point()), value, last.number())
          : new PointWrite(kind, points(dice), value, 0);
    }

    private static Set<Long> points(Dice dice) {
      var points = new TreeSet<Long>();
      int count = dice.between(1, MAX_BATCH);
      for (int i = 0; i < count; i++) {
        points.add(dice.below(dice.oneIn(2) ? HOT : POINTS) + 1L);
      }
      return points;
    }

    @Override
    public void onRead(long point, long number) {
      seen = new Seen(point, number);
    }

    @Override
    public void onWrite(PointWrite write, ObservedOutcome outcome) {}
  }

  /**
   * Writes and compare-and-set of a few hot points, for a linearizable collection. The hot points
   * are a window that slides over the ids. That keeps each point's history short enough to check
   * and to read, and leaves cold points behind for moves and reshardings.
   */
  final class Registers implements Workload {
    private static final int HOT = 5;
    private static final int WRITES_PER_POINT = 100;

    /** An unknown write counts as several, since it makes the checker's search more expensive. */
    private static final int UNKNOWN_WEIGHT = 4;

    private static final Map<Kind, Integer> KINDS =
        Map.of(
            Kind.UPSERT, 2,
            Kind.INSERT, 2,
            Kind.UPSERT_IF, 2,
            Kind.SET_N, 1,
            Kind.SET_N_IF, 3,
            Kind.DELETE, 1,
            Kind.DELETE_IF, 1);

    private final AtomicLong writes = new AtomicLong();
    private final Map<Long, Long> seen = new ConcurrentHashMap<>();

    /** The last client only reads, so that reads go on while a peer's writes are stuck. */
    @Override
    public List<Integer> readPercentages() {
      return List.of(25, 25, 100);
    }

    @Override
    public Duration nextPause(Dice dice) {
      return Duration.ofMillis(dice.below(60));
    }

    @Override
    public Set<Long> nextRead(Dice dice) {
      return dice.below(4) > 0
          ? Set.of(hotPoint(dice))
          : Set.copyOf(
              List.of(hotPoint(dice), 1 + (long) dice.below((int) windowStart() + HOT) % POINTS));
    }

    @Override
    public PointWrite nextWrite(Dice dice, long value) {
      var kind = dice.weighted(KINDS);
      long point = hotPoint(dice);
      long expected = kind.compares() ? seen.getOrDefault(point, value) : 0;
      // Other kinds could change one point of a batch and fail for another.
      var points =
          kind.isUnconditional() && dice.oneIn(4)
              ? Set.copyOf(List.of(point, hotPoint(dice)))
              : Set.of(point);
      return new PointWrite(kind, points, value, expected);
    }

    private long hotPoint(Dice dice) {
      return 1 + (windowStart() + dice.below(HOT)) % POINTS;
    }

    private long windowStart() {
      return writes.get() / WRITES_PER_POINT;
    }

    @Override
    public void onRead(long point, long number) {
      seen.put(point, number);
    }

    @Override
    public void onWrite(PointWrite write, ObservedOutcome outcome) {
      if (outcome != ObservedOutcome.REJECTED) {
        writes.addAndGet(outcome.isOpen() ? UNKNOWN_WEIGHT : 1);
      }
    }
  }
}
