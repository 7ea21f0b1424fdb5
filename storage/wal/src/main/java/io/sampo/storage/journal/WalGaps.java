package io.sampo.storage.journal;

import java.util.List;
import java.util.Map;

/**
 * The events that the WAL index lacks, by the watermarks of their replicas.
 *
 * @param live the gaps among undeleted events
 * @param historyFrom the number after the last gap, of each replica whose history has one
 */
record WalGaps(List<Gap> live, Map<String, Long> historyFrom) {
  /** Consecutive missing events, up to the number {@code last}. */
  record Gap(String persistenceId, long last) {}

  boolean isEmpty() {
    return live.isEmpty() && historyFrom.isEmpty();
  }
}
