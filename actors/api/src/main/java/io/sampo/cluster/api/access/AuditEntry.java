package io.sampo.cluster.api.access;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * An entry of the audit log, with Qdrant's field names and values.
 *
 * @param fields the field values by name; a field in {@link #FIELDS} is omitted if the request has
 *     no value for it
 */
public record AuditEntry(Instant timestamp, Map<String, String> fields) {
  public static final List<String> FIELDS =
      List.of(
          "method",
          "api",
          "auth_type",
          "subject",
          "remote",
          "collection",
          "tracing_id",
          "result",
          "error",
          "operation",
          "status");

  /** Returns the total number of characters in this entry's field values. */
  public int characters() {
    return fields.values().stream().mapToInt(String::length).sum();
  }
}
