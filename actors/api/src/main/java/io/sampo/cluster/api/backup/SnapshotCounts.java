package io.sampo.cluster.api.backup;

import java.util.Set;

/**
 * The snapshot counters of one collection on this peer.
 *
 * @param creating snapshots being created
 * @param restoring snapshots being restored
 * @param created snapshots created since startup
 */
public record SnapshotCounts(int creating, int restoring, long created) {
  public static final SnapshotCounts NONE = new SnapshotCounts(0, 0, 0);

  /** The counters of all collections. Thread-safe. */
  public interface Source {
    SnapshotCounts of(String collection);

    /** Forgets all other collections, unless an operation is still running for them. */
    void retainOnly(Set<String> collections);
  }
}
