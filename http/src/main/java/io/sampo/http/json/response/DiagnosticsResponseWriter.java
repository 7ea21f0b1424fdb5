package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.api.access.AuditEntry;
import io.sampo.cluster.api.cluster.ClusterWideResult;
import io.sampo.cluster.api.monitoring.RuntimeLoggingConfigurator;
import io.sampo.cluster.api.requests.ProfileWriter;
import io.sampo.cluster.api.requests.SlowRequestLog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Writes the logger's settings, slow requests, stack traces and audit entries as Qdrant does. */
public final class DiagnosticsResponseWriter {
  private DiagnosticsResponseWriter() {}

  public static void logger(
      RuntimeLoggingConfigurator.Settings settings, Path file, JsonGenerator out)
      throws IOException {
    JsonObjectWriter.object(
        out,
        logger ->
            output(logger, settings.console())
                .field("color", null)
                .object(
                    "on_disk",
                    disk ->
                        output(disk, settings.disk())
                            .field("enabled", settings.diskEnabled())
                            .field("log_file", file.toString())
                            .field("buffer_size_bytes", null)));
  }

  private static JsonObjectWriter output(
      JsonObjectWriter fields, RuntimeLoggingConfigurator.Output output) throws IOException {
    return fields
        .field("log_level", output.filter().toString())
        .field("format", output.format())
        .field("span_events", null);
  }

  public static void slowRequests(List<SlowRequestLog.Entry> entries, JsonGenerator out)
      throws IOException {
    out.writeStartObject();
    out.writeArrayFieldStart("requests");
    for (var entry : entries) {
      out.writeStartObject();
      out.writeStringField("collection_name", entry.shape().collection());
      out.writeNumberField("duration", entry.duration().toMillis() / 1000.0);
      out.writeStringField("datetime", entry.finished().toString());
      out.writeStringField("request_name", entry.shape().kind().label());
      out.writeStringField("endpoint", entry.shape().endpoint());
      out.writeNumberField("approx_count", entry.count());
      out.writeFieldName("explain");
      ProfileWriter.write(entry.profile(), out);
      out.writeFieldName("request_body");
      // Encoding to UTF-8 and back replaces unpaired surrogates, which raw JSON must not contain.
      out.writeRawValue(
          new String(
              entry.shape().body().getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8));
      out.writeEndObject();
    }
    out.writeEndArray();
    out.writeEndObject();
  }

  public static void stackTraces(Map<Thread, StackTraceElement[]> threads, JsonGenerator out)
      throws IOException {
    var byId = new TreeMap<Thread, StackTraceElement[]>(Comparator.comparingLong(Thread::threadId));
    byId.putAll(threads);
    out.writeStartObject();
    out.writeArrayFieldStart("threads");
    for (var thread : byId.entrySet()) {
      out.writeStartObject();
      out.writeNumberField("id", thread.getKey().threadId());
      out.writeStringField("name", thread.getKey().getName());
      out.writeArrayFieldStart("frames");
      for (var frame : thread.getValue()) {
        out.writeString(
            "%s:%s - %s.%s"
                .formatted(
                    Objects.toString(frame.getFileName(), ""),
                    Math.max(0, frame.getLineNumber()),
                    frame.getClassName(),
                    frame.getMethodName()));
      }
      out.writeEndArray();
      out.writeEndObject();
    }
    out.writeEndArray();
    out.writeEndObject();
  }

  public static void auditEntries(ClusterWideResult<AuditEntry> found, JsonGenerator out)
      throws IOException {
    out.writeStartObject();
    out.writeArrayFieldStart("entries");
    for (var entry : found.items()) {
      JsonObjectWriter.object(
          out,
          fields -> {
            fields.field("timestamp", entry.timestamp().toString());
            for (var name : AuditEntry.FIELDS) {
              fields.optional(name, entry.fields().get(name));
            }
          });
    }
    out.writeEndArray();
    if (!found.missingPeers().isEmpty()) {
      out.writeArrayFieldStart("missing_peers");
      for (var peer : found.missingPeers()) {
        PointJsonWriter.unsigned(peer.value(), out);
      }
      out.writeEndArray();
    }
    out.writeEndObject();
  }
}
