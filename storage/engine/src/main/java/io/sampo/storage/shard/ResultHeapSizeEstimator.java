package io.sampo.storage.shard;

import io.sampo.storage.model.FacetValue;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.PrefetchResult;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.VectorValue;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Estimates the heap size of read results, for memory reservations. */
public final class ResultHeapSizeEstimator {
  /** Heap size of one search hit or retrieved point, excluding payload and vectors. */
  public static final long HIT_BYTES = 88;

  /** Size of a hit during ranking, including its entries in the collections that merge results. */
  public static final long RANKED_HIT_BYTES = 160;

  /**
   * Heap size of the prefetch score that is attached to a hit, including list overhead. It is
   * counted once per hit and prefetch.
   */
  public static final long PREFETCH_RESULT_BYTES = 64;

  /** Overhead around an array: its header, a wrapper and a map entry. */
  private static final long WRAPPER_BYTES = 80;

  private ResultHeapSizeEstimator() {}

  public static long of(ScoredPoint hit) {
    return HIT_BYTES
        + of(hit.payload(), hit.vectors())
        + PREFETCH_RESULT_BYTES * PrefetchResult.count(hit.prefetch());
  }

  public static long of(PointRecord point) {
    return HIT_BYTES + of(point.payload(), point.vectors());
  }

  /** Returns the size of a point's payload and vectors; {@code null} counts as 0. */
  public static long of(@Nullable Payload payload, @Nullable Map<String, VectorValue> vectors) {
    long bytes = payload == null ? 0 : WRAPPER_BYTES + payload.cbor().length;
    if (vectors != null) {
      bytes += 2 * WRAPPER_BYTES;
      for (var vector : vectors.values()) {
        bytes += of(vector);
      }
    }
    return bytes;
  }

  private static long of(VectorValue vector) {
    long numbers =
        switch (vector) {
          case VectorValue.Dense(var values) -> values.length;
          case VectorValue.Pending pending -> throw pending.unresolved();
          case VectorValue.Multi(var flat, _) -> flat.length;
          case VectorValue.Sparse(var indices, _) -> 2L * indices.length;
        };
    return WRAPPER_BYTES + numbers * Float.BYTES;
  }

  /** Returns the size of a facet value with its count, held in a map and a sorted list. */
  public static long of(FacetValue value) {
    return RANKED_HIT_BYTES + (value instanceof FacetValue.Text(var text) ? 2L * text.length() : 0);
  }
}
