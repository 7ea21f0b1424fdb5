package io.sampo.cluster.placement.balance.core;

/** The health of a replica, as the balance planner sees it. */
public enum ReplicaHealth {
  /** The replica is in sync and serves reads. */
  COMPLETE,
  /** The replica receives all writes but serves no reads. */
  LISTENING,
  /** The replica is being created or is receiving a shard transfer. */
  ARRIVING,
  /** The replica is stale and awaits recovery, or its peer is temporarily unreachable. */
  BEHIND,
  /** The replica or its peer has been out of service for the grace period, so it is replaced. */
  LOST;

  /** Returns true if the replica is believed to have all acknowledged writes. */
  public boolean isGood() {
    return switch (this) {
      case COMPLETE, LISTENING -> true;
      case ARRIVING, BEHIND, LOST -> false;
    };
  }
}
