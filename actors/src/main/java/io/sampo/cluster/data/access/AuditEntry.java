package io.sampo.cluster.data.access;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * An entry of the audit log, with Qdrant's field names and values.
 *
 * @param fields the values by name, for those of {@link #FIELDS} that the request had
 */
public record AuditEntry(Instant timestamp, Map<String, String> fields) {
  public static final List<String> FIELDS =
      List.of("api", "auth_type", "subject", "remote", "collection", "result", "status");

  /** Returns the total length of the values. */
  public int characters() {
    return fields.values().stream().mapToInt(String::length).sum();
  }
}
