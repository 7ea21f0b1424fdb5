package io.sampo.cluster.api.backup;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A {@link BackupSchedule} and its state at one moment.
 *
 * @param nextRunAt in the past while a run is due or in progress
 * @param ageSec the time since the last good backup started or, without one, since the schedule was
 *     created
 * @param overdue true if there has been no good backup for two intervals
 * @param lastError why the last run failed, or why none can start
 */
public record ScheduleStatus(
    String name,
    List<String> collections,
    long intervalSec,
    long offsetSec,
    long keepLast,
    boolean verify,
    Instant nextRunAt,
    long ageSec,
    boolean overdue,
    @Nullable String lastBackup,
    @Nullable Instant lastSuccessAt,
    @Nullable String lastError) {}
