package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.CompactQuery;
import io.sampo.storage.quantization.CompactRows;
import io.sampo.storage.quantization.SignQuery;
import org.jspecify.annotations.Nullable;

/**
 * Tells from one bit a dimension which rows are too far away to be worth a comparison: most of
 * those that a walk meets. A code is one cache line, where even eight bits a dimension take
 * several. One thread.
 */
final class Outlook {
  /** Standard errors that an estimate may be off: few rows that are near look farther away. */
  private static final float ERRORS = 1.3f;

  private final CompactRows signs;
  private final CompactQuery query;
  private float errors;

  /** Keeps reads that only fetch memory from being optimised away. */
  private int fetched;

  private Outlook(CompactRows signs) {
    this.signs = signs;
    query = new CompactQuery(signs);
  }

  /** For a graph without codes beside its links; {@code null} if its rows have none either. */
  static @Nullable Outlook of(Graph graph) {
    var signs = OwnCodes.all(graph);
    return signs == null ? null : new Outlook(signs);
  }

  int fetched() {
    return fetched;
  }

  /** Takes the next query. */
  void set(SignQuery rotated) {
    query.set(rotated);
    errors = ERRORS * rotated.middleDistance();
  }

  /**
   * Moves those of {@code rows[0..count)} to the front that may be more similar than {@code floor}.
   *
   * @return how many
   */
  int keep(int[] rows, int count, float floor) {
    if (floor == Float.NEGATIVE_INFINITY) {
      return count;
    }
    for (int i = 0; i < count; i++) {
      fetched += CacheLines.touch(signs.memory(), signs.offset(rows[i]), signs.rowBytes());
    }
    int kept = 0;
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      if (query.bound(row, errors) > floor) {
        rows[kept++] = row;
      }
    }
    return kept;
  }
}
