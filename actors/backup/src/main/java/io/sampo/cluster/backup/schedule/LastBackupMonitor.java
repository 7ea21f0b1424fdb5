package io.sampo.cluster.backup.schedule;

import io.sampo.cluster.backup.schedule.StoredBackupSchedule.GoodBackup;
import io.sampo.cluster.backup.schedule.StoredBackupSchedule.LastRun;
import io.sampo.runtime.Futures;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes a schedule run at once if its last backup is gone. One thread calls it at a time. */
public final class LastBackupMonitor {
  public static final Duration INTERVAL = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(LastBackupMonitor.class);

  /** Five minutes. A backup for each restart of a peer would make the older ones expire early. */
  private static final int MAX_INCONCLUSIVE_CHECKS = 30;

  private final BackupSchedules schedules;
  private final Function<String, Optional<Boolean>> exists;

  /** By backup, the consecutive checks that have not found it. */
  private Map<String, Integer> misses = Map.of();

  /** {@code exists} looks for a backup, and returns empty if a silent peer may have it. */
  public LastBackupMonitor(BackupSchedules schedules, Function<String, Optional<Boolean>> exists) {
    this.schedules = schedules;
    this.exists = exists;
  }

  /** Looks for the last backup of each schedule. Blocks. */
  public void check() {
    var earlier = misses;
    misses = new HashMap<>();
    for (var stored : StoredBackupSchedule.all(schedules.catalog().state())) {
      var backup = stored.lastGood().map(GoodBackup::name).orElse(null);
      var found = backup == null ? Optional.of(true) : exists.apply(backup);
      if (backup != null && !found.orElse(false)) {
        misses.put(backup, earlier.getOrDefault(backup, 0) + 1);
        if (found.isPresent() || earlier.getOrDefault(backup, 0) >= MAX_INCONCLUSIVE_CHECKS) {
          reportLoss(stored, "Its last backup " + backup + " is gone");
        }
      }
    }
  }

  /** A run that is due or has just ended replaces the backup anyway, and may have expired it. */
  private void reportLoss(StoredBackupSchedule stored, String error) {
    var now = schedules.clock().instant();
    if (!stored.isDue(now)
        && StoredBackupSchedule.find(schedules.catalog().state(), stored.name())
            .equals(Optional.of(stored))) {
      LOG.warn("Schedule {} takes a new backup. {}", stored.name(), error);
      long retryMillis = now.minus(StoredBackupSchedule.RETRY_DELAY).toEpochMilli();
      var run = new LastRun(stored.definition().id(), retryMillis, error, null);
      Futures.join(schedules.propose().apply(StoredBackupSchedule.setLastRun(stored.name(), run)));
    }
  }
}
