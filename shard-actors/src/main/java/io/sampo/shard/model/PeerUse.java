package io.sampo.shard.model;

/** What a caller wants from a peer. Each is a row of {@code HealthPolicy}. */
public enum PeerUse {
  /** Any response, which the peer can give from memory. */
  CALL,
  /** A read of its replica. */
  READ,
  /** That its replica leads a write. */
  LEAD,
  /** That its replica logs a write. A write stops waiting for a peer that is unfit for this. */
  REPLICATE,
  /** A step of a job, such as a backup or restore, which needs its disk and current metadata. */
  WORK,
  /** That it keeps its replicas, and is a source of copies. Otherwise they are rebuilt in time. */
  HOLD,
  /** That it takes a new replica, or recovers a Dead one. */
  TAKE,
  /** That it applies a metadata change before others go on, because it may serve by the old one. */
  APPLY,
  /** That it leads Raft or hosts the coordinator. */
  COORDINATE,
  /** That it belongs to the control cluster. */
  JOIN,
  /** That load balancers send it clients. */
  READY
}
