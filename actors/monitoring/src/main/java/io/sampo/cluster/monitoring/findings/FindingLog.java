package io.sampo.cluster.monitoring.findings;

import io.sampo.cluster.api.upkeep.Finding;
import io.sampo.cluster.api.upkeep.Issue;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Remembers since when each finding holds, and decides when to log it: once when it begins and once
 * when it ends. Does no IO. Thread-safe.
 */
final class FindingLog {

  /** A finding is logged at its second check, because peers learn of a fault one after another. */
  private static final int CHECKS_TO_BEGIN = 2;

  /** A fault that comes and goes faster than this gets no further lines. */
  private static final int CHECKS_TO_END = 3;

  private final Map<String, Entry> entries = new LinkedHashMap<>();

  /** A finding that has begun or ended. */
  record Change(Finding finding, boolean hasEnded) {}

  private record Entry(Finding finding, Instant since, int hits, int misses) {}

  /** Records the findings of one periodic check, and returns what is to be logged. */
  synchronized List<Change> record(List<Finding> findings, Instant now) {
    var changes = new ArrayList<Change>();
    var missing = new LinkedHashMap<>(entries);
    for (var finding : findings) {
      var last =
          Objects.requireNonNullElse(missing.remove(finding.id()), new Entry(finding, now, 0, 0));
      entries.put(
          finding.id(),
          new Entry(finding, last.since(), Math.min(last.hits() + 1, CHECKS_TO_BEGIN), 0));
      if (last.hits() + 1 == CHECKS_TO_BEGIN) {
        changes.add(new Change(finding, false));
      }
    }
    missing.forEach((id, last) -> {
      if (last.hits() < CHECKS_TO_BEGIN) {
        entries.remove(id);
      } else if (last.misses() + 1 == CHECKS_TO_END) {
        entries.remove(id);
        changes.add(new Change(last.finding(), true));
      } else {
        entries.put(id, new Entry(last.finding(), last.since(), last.hits(), last.misses() + 1));
      }
    });
    return changes;
  }

  synchronized Issue.PeerFault date(Finding finding, Instant now) {
    var entry = entries.get(finding.id());
    return new Issue.PeerFault(finding, entry == null ? now : entry.since(), now);
  }
}
