package io.sampo.http.json.request;

import io.sampo.cluster.operations.schedule.BackupSchedule;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import java.util.List;

/** Reads requests for backups and their schedules. */
public final class BackupRequestReader {
  private BackupRequestReader() {}

  /** Reads the collection names of a backup or restore. An empty list means all collections. */
  public static List<String> collections(Json json) {
    return names(JsonObjectAccessor.of(json, "BackupRequest").only("collections"));
  }

  public static BackupSchedule schedule(Json json) {
    var fields =
        JsonObjectAccessor.of(json, "BackupSchedule")
            .only("collections", "interval_sec", "offset_sec", "keep_last", "verify");
    return new BackupSchedule(
        names(fields),
        fields.required("interval_sec", JsonValueConverters::count),
        fields.or("offset_sec", JsonValueConverters::count, 0L),
        fields.or("keep_last", JsonValueConverters::count, BackupSchedule.DEFAULT_KEEP_LAST),
        fields.or("verify", JsonValueConverters::bool, false));
  }

  private static List<String> names(JsonObjectAccessor fields) {
    return fields.or(
        "collections",
        names -> JsonValueConverters.list(names, JsonValueConverters::text),
        List.of());
  }
}
