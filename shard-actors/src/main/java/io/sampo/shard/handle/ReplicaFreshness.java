package io.sampo.shard.handle;

/** Records whether a local replica may be behind the others. Thread-safe. */
public interface ReplicaFreshness {
  /** Marks the replica as caught up: no reachable replica is ahead of it. */
  void markCaughtUp();

  /**
   * Marks the replica as caught up, unless it was marked stale again after the caller read {@link
   * ReplicaStatus#demotions}.
   *
   * @return false if the replica remains stale
   */
  boolean markCaughtUp(int demotions);

  /** Marks the replica as possibly behind, for example after this process was paused. */
  void markStale();

  /** Reports that a request needs the replica. If it is stale, it catches up before the others. */
  void markNeeded();
}
