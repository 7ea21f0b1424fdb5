package io.sampo.storage.search;

import io.sampo.storage.quantization.QuantizedQuery;
import io.sampo.storage.quantization.QuantizedRows;
import org.jspecify.annotations.Nullable;

/** A query vector that is quantized on first use, as the search plan may not need it. */
final class LazyQuantizedQuery {
  private final QuantizedRows rows;
  private final float[] query;
  private volatile @Nullable QuantizedQuery encoded;

  LazyQuantizedQuery(QuantizedRows rows, float[] query) {
    this.rows = rows;
    this.query = query;
  }

  /** Returns the quantized query. Thread-safe: racing threads compute the same result. */
  QuantizedQuery get() {
    var known = encoded;
    if (known == null) {
      known = new QuantizedQuery(rows, query);
      encoded = known;
    }
    return known;
  }
}
