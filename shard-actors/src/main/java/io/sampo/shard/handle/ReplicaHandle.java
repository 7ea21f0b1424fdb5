package io.sampo.shard.handle;

/**
 * A local replica: its status, and one interface for each job. They all stay valid when the
 * replica's actor or engine restarts, or when it closes because it is idle. Thread-safe.
 */
public interface ReplicaHandle extends ReplicaStatus {
  ReplicaReads reads();

  ReplicaWrites writes();

  ReplicaLog log();

  ReplicaFiles files();

  ReplicaStats stats();

  ReplicaFreshness freshness();
}
