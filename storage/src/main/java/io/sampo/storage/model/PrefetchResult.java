package io.sampo.storage.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of one point in one prefetch.
 *
 * @param isHit true if the prefetch returned the point
 * @param score {@code null} for a miss, and for a prefetch that does not score
 * @param inner the point's results in the prefetch's own prefetches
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
