package io.sampo.lifetime;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The versions that the points of a {@link Race} have had. Thread-safe.
 *
 * <p>A read may see a version from when its write is sent until the point's next write has
 * completed. That is the promise of read after write in docs/consistency.md. It requires that the
 * writes of one point do not overlap.
 */
final class Versions {
  private static final long CURRENT = Long.MAX_VALUE;

  /** A version, and the number of the completed write that has replaced it. */
  private record Entry(Version version, long replacedBy) {}

  /** For each id, its versions from the oldest to the newest. */
  private final List<List<Entry>> points = new ArrayList<>();

  private long completed;

  /** Creates the history of the ids below {@code count}, none of which exists yet. */
  Versions(int count) {
    for (int id = 0; id < count; id++) {
      points.add(new ArrayList<>(List.of(new Entry(Version.absent(id), CURRENT))));
    }
  }

  int count() {
    return points.size();
  }

  synchronized Version latest(int id) {
    return points.get(id).getLast().version();
  }

  /** Records the versions that a write creates, in their order, before it is sent. */
  synchronized void begin(List<Version> written) {
    written.forEach(version -> points.get(version.id()).add(new Entry(version, CURRENT)));
  }

  /** Records that a write has completed, so that later reads see only its last versions. */
  synchronized void complete(List<Version> written) {
    completed++;
    for (var version : written) {
      var entries = points.get(version.id());
      for (int i = entries.size() - 2; i >= 0 && entries.get(i).replacedBy() == CURRENT; i--) {
        entries.set(i, new Entry(entries.get(i).version(), completed));
      }
    }
  }

  /** Returns the moment at which a read begins. */
  synchronized long now() {
    return completed;
  }

  /** Returns what a read may have seen that began at {@code moment} and has just ended. */
  synchronized Window since(long moment) {
    return new Window(IntStream.range(0, count()).mapToObj(id -> since(moment, id)).toList());
  }

  private List<Version> since(long moment, int id) {
    return points.get(id).reversed().stream()
        .takeWhile(entry -> entry.replacedBy() > moment)
        .map(Entry::version)
        .toList()
        .reversed();
  }
}
