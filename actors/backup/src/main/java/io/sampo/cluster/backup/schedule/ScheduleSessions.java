package io.sampo.cluster.backup.schedule;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Tells a schedule's own backups from those of a copy of the cluster, which has the same schedule
 * and may share the store. A <em>session</em> is the random id of a server process. Before each
 * run, the process commits the run's sequence under its session, and the backup stores both. What a
 * cluster commits after it was copied is in no other's metadata.
 *
 * @param lastSequences by session, the sequence of its last run
 */
public record ScheduleSessions(Map<UUID, Long> lastSequences) {
  /** The latest sessions stay even without a listed backup, which may be on a peer that is down. */
  private static final int RECENT_SESSIONS = 32;

  public static ScheduleSessions of(CatalogState state, String schedule) {
    return state
        .value(StoredBackupSchedule.sessionsKey(schedule), ScheduleSessions.class)
        .orElse(new ScheduleSessions(Map.of()));
  }

  /** Returns true if this cluster has begun that run. */
  public boolean contains(UUID session, long sequence) {
    return sequence <= lastSequences.getOrDefault(session, -1L);
  }

  /**
   * Adds a run, and forgets the old sessions that have no backup left.
   *
   * @param listed the sessions of the stored backups
   */
  public ScheduleSessions with(UUID session, long sequence, Set<UUID> listed) {
    var kept = new TreeMap<>(lastSequences);
    lastSequences.entrySet().stream()
        .sorted(Map.Entry.<UUID, Long>comparingByValue().reversed())
        .skip(RECENT_SESSIONS)
        .map(Map.Entry::getKey)
        .filter(old -> !listed.contains(old))
        .forEach(kept::remove);
    kept.merge(session, sequence, Math::max);
    return new ScheduleSessions(kept);
  }

  /** Returns the command that stores these as a schedule's sessions. */
  public CatalogCommand toCommand(String schedule) {
    return StoredBackupSchedule.set(StoredBackupSchedule.sessionsKey(schedule), this);
  }
}
