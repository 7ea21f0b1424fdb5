package io.sampo.storage.engine;

import io.sampo.storage.engine.ScrubStateFile.Progress;
import io.sampo.storage.io.ScrubTarget;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * When each target of the scrub is due, and where its pass continues. The most overdue target comes
 * first, so no target starves, however often the node restarts. Thread-safe.
 */
final class ScrubSchedule {
  /** Time between the first passes of targets, so that many idle shards cause no burst. */
  private static final Duration SPACING = Duration.ofSeconds(5);

  /** A target, whose due time is counted from the creation of the schedule. */
  record Entry(Path folder, ScrubTarget target, Duration due, long place) {}

  private final LongSupplier nanoTime;
  private final long originNanos;
  private final ToLongFunction<Path> keys;

  /** The progress before the restart, of the targets that have not been added since. */
  private final Map<Long, Progress> restored;

  private final Map<Path, Entry> entries = new HashMap<>();
  private final Set<Path> hastened = new HashSet<>();
  private final NavigableSet<Entry> queue =
      new TreeSet<>(Comparator.comparing(Entry::due).thenComparing(Entry::folder));

  ScrubSchedule(Map<Long, Progress> restored, ToLongFunction<Path> keys, LongSupplier nanoTime) {
    this.restored = new HashMap<>(restored);
    this.keys = keys;
    this.nanoTime = nanoTime;
    this.originNanos = nanoTime.getAsLong();
  }

  /** Adds or replaces the target of a folder, which keeps its progress. */
  synchronized void add(Path folder, ScrubTarget target) {
    var known = entries.get(folder);
    if (known != null) {
      put(new Entry(folder, target, known.due, known.place));
      return;
    }
    var earlier = restored.remove(keys.applyAsLong(folder));
    long turn = entries.size() % Scrubber.PASS_INTERVAL.dividedBy(SPACING);
    put(
        earlier == null
            ? new Entry(folder, target, now().plus(SPACING.multipliedBy(turn)), 0)
            : new Entry(folder, target, earlier.dueIn(), earlier.place()));
  }

  /** Makes a target due now, but only once between two restarts. */
  synchronized void hasten(Path folder) {
    var known = entries.get(folder);
    if (known != null && hastened.add(folder) && !isDue(known)) {
      postpone(folder, Duration.ZERO, known.place);
    }
  }

  synchronized void postpone(Path folder, Duration delay, long place) {
    var known = entries.get(folder);
    if (known != null) {
      put(new Entry(folder, known.target, now().plus(delay), place));
    }
  }

  /** Records the place of a running pass, which keeps its turn. */
  synchronized void advance(Path folder, long place) {
    var known = entries.get(folder);
    if (known != null) {
      put(new Entry(folder, known.target, known.due, place));
    }
  }

  synchronized void remove(Path folder) {
    hastened.remove(folder);
    Optional.ofNullable(entries.remove(folder)).ifPresent(queue::remove);
  }

  private void put(Entry entry) {
    Optional.ofNullable(entries.put(entry.folder, entry)).ifPresent(queue::remove);
    queue.add(entry);
  }

  /** Returns false if the folder's target has been replaced or removed. */
  synchronized boolean isCurrent(Path folder, ScrubTarget target) {
    var known = entries.get(folder);
    return known != null && known.target.equals(target);
  }

  synchronized Optional<Entry> mostOverdue() {
    return queue.stream().findFirst().filter(this::isDue);
  }

  synchronized List<Entry> entries() {
    return List.copyOf(queue);
  }

  /**
   * Returns the progress to store. A target that has not been added since the restart may be slow
   * to open or deleted, so it is kept until it is overdue by a whole interval.
   */
  synchronized Map<Long, Progress> progress() {
    var now = now();
    var all = new HashMap<Long, Progress>();
    restored.forEach(
        (key, earlier) -> all.put(key, new Progress(earlier.dueIn().minus(now), earlier.place())));
    all.values().removeIf(absent -> absent.dueIn().plus(Scrubber.PASS_INTERVAL).isNegative());
    for (var entry : queue) {
      all.put(keys.applyAsLong(entry.folder), new Progress(entry.due.minus(now), entry.place));
    }
    return all;
  }

  private boolean isDue(Entry entry) {
    return entry.due.compareTo(now()) <= 0;
  }

  private Duration now() {
    return Duration.ofNanos(nanoTime.getAsLong() - originNanos);
  }
}
