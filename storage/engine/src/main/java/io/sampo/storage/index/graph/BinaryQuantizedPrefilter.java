package io.sampo.storage.index.graph;

import io.sampo.storage.quantization.BinaryQuantizedQuery;
import io.sampo.storage.quantization.QuantizedQuery;
import io.sampo.storage.quantization.QuantizedRows;
import org.jspecify.annotations.Nullable;

/**
 * Uses binary-quantized vectors to skip rows that are too far from the query to be worth scoring.
 * Most rows that a graph search visits are skipped. A binary-quantized vector fits in one cache
 * line, whereas an 8-bit vector takes several. Not thread-safe.
 */
final class BinaryQuantizedPrefilter {
  /**
   * Safety margin added to an estimated score, in standard errors. It is wide enough that few rows
   * close to the query are discarded.
   */
  private static final float ERROR_MARGIN = 1.3f;

  private final QuantizedRows signs;
  private final QuantizedQuery query;
  private float errors;

  /** Holds the values read by CPU cache prefetches, so that the JIT cannot drop those reads. */
  @SuppressWarnings("unused") // only the writes matter
  private int fetched;

  private BinaryQuantizedPrefilter(QuantizedRows signs) {
    this.signs = signs;
    query = new QuantizedQuery(signs);
  }

  /** Creates the filter, or returns {@code null} if the graph has no quantized vectors for it. */
  static @Nullable BinaryQuantizedPrefilter of(Graph graph) {
    var signs = InlineQuantizedVectors.all(graph);
    return signs == null ? null : new BinaryQuantizedPrefilter(signs);
  }

  void set(BinaryQuantizedQuery rotated) {
    query.set(rotated);
    errors = ERROR_MARGIN * rotated.centroidDistance();
  }

  /**
   * Removes the rows that are unlikely to score above {@code floor} from the first {@code count}
   * entries of {@code rows}.
   *
   * @return the number of remaining rows
   */
  int keep(int[] rows, int count, float floor) {
    if (floor == Float.NEGATIVE_INFINITY) {
      return count;
    }
    fetched += CpuCachePrefetcher.touchAll(signs, rows, count);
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
