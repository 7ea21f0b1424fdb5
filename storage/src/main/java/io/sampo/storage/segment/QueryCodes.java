package io.sampo.storage.segment;

import io.sampo.storage.quantization.CompactQuery;
import io.sampo.storage.quantization.CompactRows;
import org.jspecify.annotations.Nullable;

/** A query against compact rows. It is encoded on first use, as a plan may not choose it. */
final class QueryCodes {
  private final CompactRows rows;
  private final float[] query;
  private volatile @Nullable CompactQuery encoded;

  QueryCodes(CompactRows rows, float[] query) {
    this.rows = rows;
    this.query = query;
  }

  /** Any thread; several may encode the query at once, with the same result. */
  CompactQuery get() {
    var known = encoded;
    if (known == null) {
      known = new CompactQuery(rows, query);
      encoded = known;
    }
    return known;
  }
}
