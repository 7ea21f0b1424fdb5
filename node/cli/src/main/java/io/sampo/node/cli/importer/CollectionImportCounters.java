package io.sampo.node.cli.importer;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The statistics of one collection's import: the points written so far, and the differences found
 * by the latest comparison. Thread-safe.
 */
final class CollectionImportCounters {
  private static final int MAX_EXAMPLES = 10;

  /** How a point differs between the source and the target. */
  enum Mismatch {
    MISSING,
    EXTRA,
    CHANGED
  }

  private final Map<Mismatch, Long> mismatches = new EnumMap<>(Mismatch.class);
  private final List<String> examples = new ArrayList<>();
  private final Map<String, String> rejections = new HashMap<>();
  private long points;
  private long written;
  private long deleted;

  synchronized void startPass() {
    points = 0;
    mismatches.clear();
    examples.clear();
  }

  synchronized void read(int count) {
    points += count;
  }

  synchronized void wrote(int count) {
    written += count;
  }

  synchronized void deleted(int count) {
    deleted += count;
  }

  synchronized void found(Mismatch mismatch, String point, String detail) {
    mismatches.merge(mismatch, 1L, Long::sum);
    if (examples.size() < MAX_EXAMPLES) {
      var reason = rejections.get(point);
      examples.add(point + " " + (reason == null ? detail : "was rejected: " + reason));
    }
  }

  /** Records why the target rejected a point, and returns the number of points rejected so far. */
  synchronized int rejected(String point, String reason) {
    rejections.put(point, reason);
    return rejections.size();
  }

  synchronized boolean isClean() {
    return mismatches.isEmpty();
  }

  synchronized ImportReport.CollectionResult result(String name, List<String> otherDifferences) {
    return new ImportReport.CollectionResult(
        name,
        points,
        written,
        deleted,
        mismatches.getOrDefault(Mismatch.MISSING, 0L),
        mismatches.getOrDefault(Mismatch.EXTRA, 0L),
        mismatches.getOrDefault(Mismatch.CHANGED, 0L),
        Stream.concat(otherDifferences.stream(), examples.stream().sorted()).toList());
  }
}
