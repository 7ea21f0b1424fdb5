package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.api.backup.SnapshotEntry;
import java.io.IOException;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/** Writes descriptions of snapshots as JSON. */
public final class SnapshotInfoWriter {
  private static final DateTimeFormatter SECOND =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss", Locale.ROOT);

  private SnapshotInfoWriter() {}

  public static void list(List<SnapshotEntry> snapshots, JsonGenerator out) throws IOException {
    out.writeStartArray();
    for (var snapshot : snapshots) {
      description(snapshot, out);
    }
    out.writeEndArray();
  }

  public static void description(SnapshotEntry snapshot, JsonGenerator out) throws IOException {
    out.writeStartObject();
    out.writeStringField("name", snapshot.name());
    out.writeStringField("creation_time", SECOND.format(snapshot.created()));
    out.writeNumberField("size", snapshot.sizeBytes());
    if (snapshot.checksum() != null) {
      out.writeStringField("checksum", snapshot.checksum());
    }
    if (!snapshot.omitted().isEmpty()) {
      out.writeArrayFieldStart("omitted_shards");
      for (var shard : snapshot.omitted()) {
        out.writeStartObject();
        out.writeStringField("collection", shard.collection());
        out.writeNumberField("shard_id", shard.shard());
        out.writeEndObject();
      }
      out.writeEndArray();
    }
    out.writeEndObject();
  }
}
