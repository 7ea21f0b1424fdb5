package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.api.backup.ArchivesApi;
import java.io.IOException;
import java.time.Instant;
import java.util.List;

/** Writes archives of operations and their states as JSON. */
public final class ArchiveWriter {
  private ArchiveWriter() {}

  public static void archives(List<ArchivesApi.Archive> archives, JsonGenerator out)
      throws IOException {
    out.writeStartArray();
    for (var archive : archives) {
      out.writeStartObject();
      out.writeStringField("id", archive.id().toString());
      out.writeStringField("collection", archive.collection());
      out.writeBooleanField("active", archive.isActive());
      out.writeNumberField("retain_sec", archive.retainSec());
      out.writeArrayFieldStart("ranges");
      for (var range : archive.ranges()) {
        out.writeStartObject();
        time("from", range.fromMillis(), out);
        time("to", range.toMillis(), out);
        if (range.endReason() != null) {
          out.writeStringField("end_reason", range.endReason());
        }
        out.writeEndObject();
      }
      out.writeEndArray();
      out.writeEndObject();
    }
    out.writeEndArray();
  }

  public static void statuses(List<ArchivesApi.Status> statuses, JsonGenerator out)
      throws IOException {
    out.writeStartArray();
    for (var status : statuses) {
      out.writeStartObject();
      out.writeStringField("collection", status.collection());
      if (status.peer() != null) {
        out.writeNumberField("peer_id", status.peer().value());
      }
      if (status.ageMillis() != null) {
        out.writeNumberField("age_sec", status.ageMillis() / 1e3);
      }
      out.writeBooleanField("overdue", status.overdue());
      if (status.error() != null) {
        out.writeStringField("error", status.error());
      }
      if (status.damage() != null) {
        out.writeStringField("damage", status.damage());
      }
      out.writeEndObject();
    }
    out.writeEndArray();
  }

  public static void restored(ArchivesApi.Restored restored, JsonGenerator out) throws IOException {
    out.writeStartObject();
    out.writeStringField("collection", restored.source());
    time("at", restored.atMillis(), out);
    out.writeStringField("as", restored.collection());
    out.writeEndObject();
  }

  static void time(String field, long millis, JsonGenerator out) throws IOException {
    out.writeStringField(field, Instant.ofEpochMilli(millis).toString());
  }
}
