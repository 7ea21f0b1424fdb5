package io.sampo.shard.actor;

import io.sampo.shard.model.ReplicaId;

/** The events of this peer's replicas. Its methods must not block. */
public interface ReplicaListener {
  /** Reports, on the replica's thread, that it has replayed its WAL. A waking replica does not. */
  void opened(ReplicaId id);

  /** Reports, on the replica's thread, that it has appended events to its WAL. */
  void logged(ReplicaId id);

  /** Reports that the replica could not log a write, and so may be behind the others. */
  void missedWrite(ReplicaId id);

  /** Reports, on the caller's thread, that a request needs the replica while it is stale. */
  void needed(ReplicaId id);

  /** Reports a read or a write, on the caller's thread. */
  void used();
}
