package io.sampo.storage.journal;

import java.util.function.ToLongFunction;

/**
 * The history that the WAL retains for readers of changes, in addition to that for catch-up.
 *
 * @param maxBytes the limit on the segments that are retained for their history
 * @param sinceMillis returns the time from which a persistence id's events are needed, or {@link
 *     Long#MAX_VALUE} if none is. It runs in the commit loop, and must not block.
 */
record HistoryHolds(long maxBytes, ToLongFunction<String> sinceMillis) {
  boolean covers(String persistenceId) {
    return maxBytes > 0 && sinceMillis.applyAsLong(persistenceId) != Long.MAX_VALUE;
  }

  /** Returns true if a persistence id's events of that time are needed. */
  boolean covers(String persistenceId, long writtenMillis) {
    return maxBytes > 0 && sinceMillis.applyAsLong(persistenceId) <= writtenMillis;
  }
}
