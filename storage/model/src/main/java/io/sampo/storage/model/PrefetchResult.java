package io.sampo.storage.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a prefetch (sub-query) returned a point, and with what score.
 *
 * @param isHit true if the prefetch returned the point
 * @param score {@code null} if the point was not returned or the prefetch computes no scores
 * @param inner the point's results in the nested prefetches
 */
public record PrefetchResult(boolean isHit, @Nullable Float score, List<PrefetchResult> inner) {
  public static final PrefetchResult MISS = new PrefetchResult(false, null, List.of());

  /** Counts the prefetch results, including all nested ones. */
  public static long count(@Nullable List<PrefetchResult> results) {
    return results == null
        ? 0
        : results.stream().mapToLong(result -> 1 + count(result.inner)).sum();
  }
}
