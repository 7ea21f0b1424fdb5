package io.sampo.cluster.backup.incremental;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.cluster.api.backup.BackupsApi;
import io.sampo.cluster.backup.schedule.ScheduleSessions;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A backup in a peer's store. The component names are part of the peer protocol, and those of
 * {@link Origin} also of the descriptor.
 *
 * @param createdMillis when the backup was stored
 * @param origin {@code null} for a backup of an earlier release
 */
public record StoredBackup(
    String name,
    long createdMillis,
    List<String> collections,
    long sizeBytes,
    long addedBytes,
    @Nullable Origin origin) {
  private static final DateTimeFormatter SECOND =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);

  /**
   * When and why a backup was taken. It holds each shard as of one moment between the two times.
   *
   * @param archive the id of the collection whose archive has this backup as a base
   * @param sequence orders a schedule's backups whatever the clocks show; absent up to 0.4.0
   * @param session the process that ran the schedule, as in {@code ScheduleSessions}; absent up to
   *     0.5.0
   */
  public record Origin(
      long startedMillis,
      long capturedMillis,
      @Nullable String schedule,
      @Nullable UUID scheduleId,
      @Nullable UUID archive,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long sequence,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable UUID session) {}

  /**
   * Returns true if the schedule of a copy of the cluster has taken it, given this cluster's
   * sessions.
   */
  boolean isForeignTo(ScheduleSessions own) {
    return origin != null
        && origin.session() != null
        && origin.sequence() != null
        && !own.contains(origin.session(), origin.sequence());
  }

  /** Prefers the time in the descriptor, because copying a store changes the times of its files. */
  long takenMillis() {
    return origin == null ? createdMillis : origin.capturedMillis();
  }

  /** Describes the backup for clients. */
  BackupsApi.Backup describe() {
    return new BackupsApi.Backup(
        name,
        SECOND.format(Instant.ofEpochMilli(takenMillis())),
        collections,
        sizeBytes,
        addedBytes,
        origin == null ? null : origin.schedule(),
        origin == null ? null : origin.archive(),
        origin == null ? null : Instant.ofEpochMilli(origin.startedMillis()),
        origin == null ? null : Instant.ofEpochMilli(origin.capturedMillis()));
  }
}
