package io.sampo.cluster.api.backup;

import io.sampo.storage.model.RejectedException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;

/**
 * What to back up, when, and how many backups to retain. Stored as JSON in the cluster metadata.
 *
 * @param collections names or aliases, resolved at each run; empty means all
 * @param offsetSec the delay of each run after a multiple of the interval since the Unix epoch
 * @param verify true if a backup counts only after it has been verified
 */
public record BackupSchedule(
    List<String> collections, long intervalSec, long offsetSec, long keepLast, boolean verify) {
  public static final long DEFAULT_KEEP_LAST = 7;

  private static final long MAX_INTERVAL_SEC = Duration.ofDays(366).toSeconds();

  /** Listing or deleting backups reads the descriptors of all. */
  private static final long MAX_KEEP_LAST = 1000;

  /** Creates a schedule, or throws a {@link RejectedException} if a number is out of range. */
  public BackupSchedule {
    collections = List.copyOf(new LinkedHashSet<>(collections));
    requireBetween("interval_sec", intervalSec, 1, MAX_INTERVAL_SEC);
    requireBetween("offset_sec", offsetSec, 0, intervalSec - 1);
    requireBetween("keep_last", keepLast, 1, MAX_KEEP_LAST);
  }

  private static void requireBetween(String field, long value, long min, long max) {
    if (value < min || value > max) {
      throw RejectedException.badInput("%s must be from %d to %d".formatted(field, min, max));
    }
  }
}
