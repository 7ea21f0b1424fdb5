package io.sampo.cluster.api.access;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * A search for the newest entries of the audit log.
 *
 * @param from the inclusive start of the time range
 * @param to its exclusive end
 * @param filters the values that the named fields must have
 */
public record AuditQuery(Instant from, Instant to, Map<String, String> filters, int limit) {
  public static final int MAX_LIMIT = 10_000;

  /** Size limit of an audit search result. A typical entry has 150 characters. */
  private static final int MAX_RESULT_CHARACTERS = 2 << 20;

  public boolean matches(AuditEntry entry) {
    return !entry.timestamp().isBefore(from)
        && entry.timestamp().isBefore(to)
        && filters.entrySet().stream()
            .allMatch(filter -> filter.getValue().equals(entry.fields().get(filter.getKey())));
  }

  /**
   * Collects entries from the start of the stream until the result's count limit or size limit is
   * reached. The rest of the stream is not consumed.
   */
  public List<AuditEntry> take(Stream<AuditEntry> entries) {
    var characters = new AtomicLong();
    return entries
        .limit(limit)
        .takeWhile(entry -> characters.getAndAdd(entry.characters()) < MAX_RESULT_CHARACTERS)
        .toList();
  }
}
