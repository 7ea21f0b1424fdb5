package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.api.access.AuditEntry;
import io.sampo.cluster.api.cluster.ClusterWideResult;
import io.sampo.cluster.api.json.ApiJson;
import io.sampo.cluster.api.monitoring.RuntimeLoggingConfigurator;
import io.sampo.cluster.api.requests.ProfileWriter;
import io.sampo.cluster.api.requests.SlowRequestLog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Writes the logger's settings, slow requests, stack traces and audit entries as Qdrant does. */
public final class DiagnosticsResponseWriter {
  private record StackTrace(long id, String name, List<String> frames) {}

  private DiagnosticsResponseWriter() {}

  public static void logger(
      RuntimeLoggingConfigurator.Settings settings, Path file, JsonObjectWriter logger)
      throws IOException {
    output(logger, settings.console())
        .field("color", null)
        .object(
            "on_disk",
            disk ->
                output(disk, settings.disk())
                    .field("enabled", settings.diskEnabled())
                    .field("log_file", file.toString())
                    .field("buffer_size_bytes", null));
  }

  private static JsonObjectWriter output(
      JsonObjectWriter fields, RuntimeLoggingConfigurator.Output output) throws IOException {
    return fields
        .field("log_level", output.filter().toString())
        .field("format", output.format())
        .field("span_events", null);
  }

  public static void slowRequests(List<SlowRequestLog.Entry> entries, JsonObjectWriter all)
      throws IOException {
    all.array("requests", entries, DiagnosticsResponseWriter::slowRequest);
  }

  private static void slowRequest(SlowRequestLog.Entry entry, JsonObjectWriter members)
      throws IOException {
    members
        .field("collection_name", entry.shape().collection())
        .field("duration", entry.duration().toMillis() / 1000.0)
        .field("datetime", entry.finished())
        .field("request_name", entry.shape().kind().label())
        .field("endpoint", entry.shape().endpoint())
        .field("approx_count", entry.count());
    var out = members.out();
    out.writeFieldName("explain");
    ProfileWriter.write(entry.profile(), out);
    out.writeFieldName("request_body");
    // Encoding to UTF-8 and back replaces unpaired surrogates, which raw JSON must not contain.
    out.writeRawValue(
        new String(entry.shape().body().getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8));
  }

  public static void stackTraces(Map<Thread, StackTraceElement[]> threads, JsonGenerator out)
      throws IOException {
    var traces =
        threads.entrySet().stream()
            .map(thread -> stackTrace(thread.getKey(), thread.getValue()))
            .sorted(Comparator.comparingLong(StackTrace::id));
    ApiJson.write(Map.of("threads", traces.toList()), out);
  }

  private static StackTrace stackTrace(Thread thread, StackTraceElement[] frames) {
    var lines = Arrays.stream(frames).map(DiagnosticsResponseWriter::frame).toList();
    return new StackTrace(thread.threadId(), thread.getName(), lines);
  }

  private static String frame(StackTraceElement frame) {
    return "%s:%s - %s.%s"
        .formatted(
            Objects.toString(frame.getFileName(), ""),
            Math.max(0, frame.getLineNumber()),
            frame.getClassName(),
            frame.getMethodName());
  }

  public static void auditEntries(ClusterWideResult<AuditEntry> found, JsonGenerator out)
      throws IOException {
    JsonObjectWriter.object(
        out,
        all ->
            all.array("entries", found.items(), DiagnosticsResponseWriter::auditEntry)
                .unlessEmpty("missing_peers", found.missingPeers()));
  }

  private static void auditEntry(AuditEntry entry, JsonObjectWriter members) throws IOException {
    members.field("timestamp", entry.timestamp());
    for (var name : AuditEntry.FIELDS) {
      members.optional(name, entry.fields().get(name));
    }
  }
}
