package io.sampo.cluster.api.backup;

import java.util.List;
import java.util.concurrent.CompletionStage;

/** The backup schedules. Invalid changes throw a {@code RejectedException}. Thread-safe. */
public interface SchedulesApi {
  /** Returns all schedules, sorted by name. */
  List<ScheduleStatus> list();

  /** Creates or replaces a schedule. A replaced one keeps its backups and its last run. */
  CompletionStage<Boolean> put(String name, BackupSchedule schedule);

  /** Deletes a schedule. Its backups remain, and no longer expire. */
  CompletionStage<Boolean> delete(String name);
}
