package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.api.backup.BackupsApi;
import io.sampo.cluster.api.backup.BackupsApi.Backup;
import io.sampo.cluster.api.backup.ScheduleStatus;
import io.sampo.cluster.api.backup.ShardManifest;
import io.sampo.cluster.api.backup.SnapshotEntry;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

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

  /** Writes a shard's file manifest, as read by {@code PartialSnapshotRequestReader#manifest}. */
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
    out.writeStringField(
        "creation_time",
        SECOND.format(Instant.ofEpochMilli(backup.createdMillis()).atZone(ZoneId.systemDefault())));
    collections(backup.collections(), out);
    out.writeNumberField("size", backup.sizeBytes());
    out.writeNumberField("added", backup.addedBytes());
    var origin = backup.origin();
    if (origin != null) {
      optional("schedule", origin.schedule(), out);
      optional("archive", origin.archive(), out);
      out.writeStringField("started_at", Instant.ofEpochMilli(origin.startedMillis()).toString());
      out.writeStringField("captured_at", Instant.ofEpochMilli(origin.capturedMillis()).toString());
    }
    out.writeEndObject();
  }

  public static void verification(BackupsApi.Verification verified, JsonGenerator out)
      throws IOException {
    out.writeStartObject();
    out.writeNumberField("shards", verified.shards());
    out.writeNumberField("files", verified.files());
    out.writeNumberField("size", verified.sizeBytes());
    out.writeEndObject();
  }

  public static void schedules(List<ScheduleStatus> schedules, JsonGenerator out)
      throws IOException {
    out.writeStartArray();
    for (var status : schedules) {
      var schedule = status.schedule();
      out.writeStartObject();
      out.writeStringField("name", status.name());
      collections(schedule.collections(), out);
      out.writeNumberField("interval_sec", schedule.intervalSec());
      out.writeNumberField("offset_sec", schedule.offsetSec());
      out.writeNumberField("keep_last", schedule.keepLast());
      out.writeBooleanField("verify", schedule.verify());
      out.writeStringField(
          "next_run_at", status.nextRun().truncatedTo(ChronoUnit.SECONDS).toString());
      out.writeNumberField("age_sec", status.age().toSeconds());
      out.writeBooleanField("overdue", status.isOverdue());
      optional("last_backup", status.lastBackup(), out);
      optional("last_success_at", status.lastSuccess(), out);
      optional("last_error", status.lastError(), out);
      out.writeEndObject();
    }
    out.writeEndArray();
  }

  private static void collections(List<String> names, JsonGenerator out) throws IOException {
    out.writeArrayFieldStart("collections");
    for (var name : names) {
      out.writeString(name);
    }
    out.writeEndArray();
  }

  private static void optional(String field, @Nullable Object value, JsonGenerator out)
      throws IOException {
    if (value != null) {
      out.writeStringField(field, value.toString());
    }
  }

  public static void description(SnapshotEntry snapshot, JsonGenerator out) throws IOException {
    out.writeStartObject();
    out.writeStringField("name", snapshot.name());
    out.writeStringField("creation_time", SECOND.format(snapshot.created()));
    out.writeNumberField("size", snapshot.sizeBytes());
    optional("checksum", snapshot.checksum(), out);
    out.writeEndObject();
  }
}
