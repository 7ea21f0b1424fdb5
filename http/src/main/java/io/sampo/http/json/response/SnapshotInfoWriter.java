package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.operations.snapshot.BackupsApi.Backup;
import io.sampo.cluster.operations.snapshot.ShardManifest;
import io.sampo.cluster.operations.snapshot.SnapshotEntry;
import java.io.IOException;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

/** Writes descriptions of snapshots and backups as JSON. */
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

  /** Writes a shard's file manifest, as read by {@code PartialSnapshotReader#manifest}. */
  public static void manifest(ShardManifest manifest, JsonGenerator out) throws IOException {
    out.writeStartObject();
    out.writeArrayFieldStart("files");
    for (var key : manifest.files()) {
      out.writeString(key);
    }
    out.writeEndArray();
    out.writeStringField("indexes", manifest.indexes());
    out.writeEndObject();
  }

  public static void backups(List<Backup> backups, JsonGenerator out) throws IOException {
    out.writeStartArray();
    for (var backup : backups) {
      backup(backup, out);
    }
    out.writeEndArray();
  }

  /**
   * Writes a backup's description, including its total size and the size of the files that no
   * earlier backup contained.
   */
  public static void backup(Backup backup, JsonGenerator out) throws IOException {
    out.writeStartObject();
    out.writeStringField("name", backup.name());
    out.writeStringField("creation_time", SECOND.format(backup.created()));
    out.writeArrayFieldStart("collections");
    for (var collection : backup.collections()) {
      out.writeString(collection);
    }
    out.writeEndArray();
    out.writeNumberField("size", backup.sizeBytes());
    out.writeNumberField("added", backup.addedBytes());
    out.writeEndObject();
  }

  public static void description(SnapshotEntry snapshot, JsonGenerator out) throws IOException {
    out.writeStartObject();
    out.writeStringField("name", snapshot.name());
    out.writeStringField("creation_time", SECOND.format(snapshot.created()));
    out.writeNumberField("size", snapshot.sizeBytes());
    if (snapshot.checksum() != null) {
      out.writeStringField("checksum", snapshot.checksum());
    }
    out.writeEndObject();
  }
}
