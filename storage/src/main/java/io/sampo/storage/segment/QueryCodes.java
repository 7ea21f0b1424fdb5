package io.sampo.storage.segment;

import io.sampo.storage.quantization.CompactQuery;
import io.sampo.storage.quantization.CompactRows;
import org.jspecify.annotations.Nullable;

/** A query vector that is quantized on first use, as the search plan may not need it. */
final class QueryCodes {
  private final CompactRows rows;
  private final float[] query;
  private volatile @Nullable CompactQuery encoded;

  QueryCodes(CompactRows rows, float[] query) {
    this.rows = rows;
    this.query = query;
  }

  /** Returns the quantized query. Thread-safe: racing threads compute the same result. */
  CompactQuery get() {
    var known = encoded;
    if (known == null) {
      known = new CompactQuery(rows, query);
      encoded = known;
    }
    return known;
  }
}
