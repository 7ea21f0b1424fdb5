package io.sampo.cluster.api.backup;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A schedule's state at one moment.
 *
 * @param nextRun in the past while a run is due or in progress
 * @param age the time since the last good backup started or, without one, since the schedule was
 *     created
 * @param lastError why the last run failed, or why none can start
 */
public record ScheduleStatus(
    String name,
    BackupSchedule schedule,
    Instant nextRun,
    Duration age,
    @Nullable String lastBackup,
    @Nullable Instant lastSuccess,
    @Nullable String lastError) {
  /** Returns true if there has been no good backup for two intervals. */
  public boolean isOverdue() {
    return age.toSeconds() > 2 * schedule.intervalSec();
  }
}
