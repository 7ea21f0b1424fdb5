package io.sampo.http.json.request;

import static io.sampo.http.json.JsonValueConverters.listOf;

import io.sampo.cluster.api.backup.BackupSchedule;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import java.math.BigDecimal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads requests for backups and their schedules. */
public final class BackupRequestReader {
  private BackupRequestReader() {}

  /** Reads the collection names of a backup. An empty list means all collections. */
  public static List<String> collections(Json json) {
    return names(JsonObjectAccessor.of(json, "BackupRequest").only("collections"));
  }

  /** A request to restore a backup's collections, or the only one as a {@code copy}. */
  public record RestoreRequest(List<String> collections, @Nullable String copy) {}

  public static RestoreRequest restore(Json json) {
    var fields = JsonObjectAccessor.of(json, "BackupRestore").only("collections", "as");
    return new RestoreRequest(names(fields), fields.optional("as", JsonValueConverters::text));
  }

  /** A request to restore {@code collection} as it was {@code at} a time, under a new name. */
  public record MomentRequest(@Nullable String collection, String at, String name) {}

  public static MomentRequest moment(Json json) {
    var fields = JsonObjectAccessor.of(json, "RestoreToMoment").only("collection", "at", "as");
    return new MomentRequest(
        fields.optional("collection", JsonValueConverters::text),
        fields.required("at", BackupRequestReader::time),
        fields.required("as", JsonValueConverters::text));
  }

  /** Reads a text, or a Unix time as a number. */
  private static String time(Json json) {
    return json instanceof Json.Text
        ? JsonValueConverters.text(json)
        : BigDecimal.valueOf(JsonValueConverters.f64(json)).stripTrailingZeros().toPlainString();
  }

  public static BackupSchedule schedule(Json json) {
    var fields =
        JsonObjectAccessor.of(json, "BackupSchedule")
            .only("collections", "interval_sec", "offset_sec", "keep_last", "verify");
    return new BackupSchedule(
        names(fields),
        fields.required("interval_sec", JsonValueConverters::wholeNumber),
        fields.or("offset_sec", JsonValueConverters::wholeNumber, 0L),
        fields.or("keep_last", JsonValueConverters::wholeNumber, BackupSchedule.DEFAULT_KEEP_LAST),
        fields.or("verify", JsonValueConverters::bool, false));
  }

  private static List<String> names(JsonObjectAccessor fields) {
    return fields.or("collections", listOf(JsonValueConverters::text), List.of());
  }
}
