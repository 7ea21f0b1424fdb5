package io.sampo.http.json.request;

import static java.util.Objects.requireNonNullElse;

import io.sampo.cluster.api.access.AuditEntry;
import io.sampo.cluster.api.access.AuditQuery;
import io.sampo.cluster.api.monitoring.LogFilter;
import io.sampo.cluster.api.monitoring.RuntimeLoggingConfigurator;
import io.sampo.cluster.api.validation.ValidationRule;
import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonFormatException;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Reads logger changes and audit log queries. */
public final class DiagnosticsRequestReader {
  private static final long DEFAULT_AUDIT_LIMIT = 100;

  /** Maximum length of an audit query's filter value. No logged value is longer. */
  private static final int MAX_FILTER_LENGTH = 1024;

  private DiagnosticsRequestReader() {}

  /**
   * Reads a partial update of the log settings. Omitted settings keep their values. As in Qdrant,
   * "log_file" is ignored.
   */
  public static UnaryOperator<RuntimeLoggingConfigurator.Settings> loggerChange(Json json) {
    var fields = JsonObjectAccessor.of(json, "LoggerConfig");
    var console = outputChange(fields);
    UnaryOperator<RuntimeLoggingConfigurator.Settings> disk =
        fields.or("on_disk", DiagnosticsRequestReader::diskChange, UnaryOperator.identity());
    return old ->
        disk.apply(
            new RuntimeLoggingConfigurator.Settings(
                console.apply(old.console()), old.diskEnabled(), old.disk()));
  }

  private static UnaryOperator<RuntimeLoggingConfigurator.Settings> diskChange(Json json) {
    var fields = JsonObjectAccessor.of(json, "Config");
    var enabled = fields.optional("enabled", JsonValueConverters::bool);
    var disk = outputChange(fields);
    return old ->
        new RuntimeLoggingConfigurator.Settings(
            old.console(), requireNonNullElse(enabled, old.diskEnabled()), disk.apply(old.disk()));
  }

  private static UnaryOperator<RuntimeLoggingConfigurator.Output> outputChange(
      JsonObjectAccessor fields) {
    var filter = fields.optional("log_level", DiagnosticsRequestReader::logFilter);
    var format = fields.optional("format", RuntimeLoggingConfigurator.Format.class);
    return old ->
        new RuntimeLoggingConfigurator.Output(
            requireNonNullElse(filter, old.filter()), requireNonNullElse(format, old.format()));
  }

  private static LogFilter logFilter(Json json) {
    try {
      return LogFilter.parse(JsonValueConverters.text(json));
    } catch (IllegalArgumentException e) {
      throw new JsonFormatException(String.valueOf(e.getMessage()));
    }
  }

  public static AuditQuery auditQuery(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "AuditLogRequest");
    var limit =
        fields.optional(
            "limit",
            JsonValueConverters::count,
            at,
            ValidationRule.within(1, AuditQuery.MAX_LIMIT));
    return new AuditQuery(
        requireNonNullElse(
            fields.optional("time_from", DiagnosticsRequestReader::instant), Instant.MIN),
        requireNonNullElse(
            fields.optional("time_to", DiagnosticsRequestReader::instant), Instant.MAX),
        fields.or("filters", DiagnosticsRequestReader::filters, Map.of()),
        requireNonNullElse(limit, DEFAULT_AUDIT_LIMIT).intValue());
  }

  /**
   * Reads the filters of an audit log query. Unknown fields are rejected: they would match no
   * entry, which would wrongly suggest that no such requests were made.
   */
  private static Map<String, String> filters(Json json) {
    JsonObjectAccessor.of(json, "AuditLogFilters").only(AuditEntry.FIELDS.toArray(String[]::new));
    var filters = JsonValueConverters.map(json, JsonValueConverters::text);
    if (filters.values().stream().anyMatch(value -> value.length() > MAX_FILTER_LENGTH)) {
      throw new JsonFormatException(
          "a filter must have at most " + MAX_FILTER_LENGTH + " characters");
    }
    return filters;
  }

  private static Instant instant(Json json) {
    try {
      return OffsetDateTime.parse(JsonValueConverters.text(json)).toInstant();
    } catch (DateTimeParseException _) {
      throw new JsonFormatException("expected an RFC 3339 time such as 2026-01-31T12:00:00Z");
    }
  }
}
