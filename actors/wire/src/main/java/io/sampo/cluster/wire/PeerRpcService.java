package io.sampo.cluster.wire;

import java.util.Optional;

/** The service that a peer message is addressed to. The codes are part of the wire format. */
public enum PeerRpcService {
  /** A Raft message. */
  RAFT(1, Lane.RAFT, Policy.PLAIN),
  HEARTBEAT(2, Lane.SMALL, Policy.PLAIN),
  /** An operation forwarded to the Raft leader. */
  PROPOSE(3, Lane.SMALL, Policy.PLAIN),
  /** A request to join the cluster, or to change a peer's address. */
  JOIN(4, Lane.SMALL, Policy.OPEN),
  /** A request for a peer's status. */
  STATUS(5, Lane.SMALL, Policy.OPEN),
  /** A read, write or transfer request for a replica. */
  SHARD(6, Lane.BULK, Policy.WATCHED),
  /** Operations that a leader replicates to another replica. */
  COPY(7, Lane.BULK, Policy.WATCHED),
  /** A metadata command for the coordinator. */
  COORDINATE(8, Lane.SMALL, Policy.PLAIN),
  /** A request for a chunk of a replica's file. */
  FILE(9, Lane.FILES, Policy.WATCHED),
  /** A request for a peer's quota usage. */
  QUOTA(10, Lane.SMALL, Policy.PLAIN),
  /** A request for the number of operations in each of a peer's replicas. */
  REPLICA_POSITIONS(11, Lane.SMALL, Policy.PLAIN),
  /** A request for a collection's disk and memory usage on a peer. */
  MEMORY_REPORT(12, Lane.BULK, Policy.PLAIN),
  /** A search in a peer's audit log. */
  AUDIT_SEARCH(13, Lane.BULK, Policy.PLAIN),
  /** A request for a peer's resource usage and replica sizes. */
  OVERVIEW(14, Lane.BULK, Policy.PLAIN),
  /** A request for a peer's recent request rates and latencies. */
  REQUEST_HISTORY(15, Lane.BULK, Policy.PLAIN),
  /** A request for a peer's part in a backup, restore, fork or archive. */
  BACKUP(16, Lane.BULK, Policy.PLAIN),
  /** A request for the state of a standby's followers. */
  STANDBY(20, Lane.BULK, Policy.PLAIN),
  /** A starting peer's question who another one is and what it knows. */
  SURVEY(21, Lane.SMALL, Policy.OPEN),
  /** Names a shard whose recovery requests need. */
  RECOVERY_DEMAND(22, Lane.SMALL, Policy.PLAIN),

  /** What peers know of each other's faults. */
  OBSERVATIONS(24, Lane.SMALL, Policy.PLAIN),

  /** A one-way renewal of the views that a peer's reads hold. */
  VIEW_LEASES(25, Lane.BULK, Policy.PLAIN),

  /** A request for what is left of a damaged shard. */
  SALVAGE(28, Lane.BULK, Policy.WATCHED),

  /** A test of the link to a peer, which responds at once. */
  PING(29, Lane.SMALL, Policy.PLAIN),

  /** A check whether a replica has, or is building, a graph of some points. */
  LINK_OFFER(30, Lane.SMALL, Policy.WATCHED),

  /** A request for some links of such a graph. */
  LINK_PAGE(31, Lane.FILES, Policy.WATCHED);

  /** A class of traffic with its own connection, so that large messages never delay small ones. */
  enum Lane {
    SMALL(512 << 10),
    /** Raft messages, which always fit in one frame. */
    RAFT(4 << 20),
    BULK(512 << 10),
    /** File chunks, which always fit in one frame. */
    FILES(1 << 20);

    private final int partBytes;

    Lane(int partBytes) {
      this.partBytes = partBytes;
    }

    /**
     * Returns the maximum body size of one frame. Larger messages are split into several frames.
     */
    int partBytes() {
      return partBytes;
    }
  }

  private enum Policy {
    PLAIN,
    /** See {@link #isOpenToStrangers}. */
    OPEN,
    /** See {@link #isWatched}. */
    WATCHED
  }

  private final byte code;
  private final Lane lane;
  private final Policy policy;

  PeerRpcService(int code, Lane lane, Policy policy) {
    this.code = (byte) code;
    this.lane = lane;
    this.policy = policy;
  }

  /**
   * Returns true if requests to this service fail as soon as the failure detector declares the
   * target peer dead, instead of timing out.
   */
  boolean isWatched() {
    return policy == Policy.WATCHED;
  }

  /**
   * Returns true if this service responds twice to each request, for example when a write is logged
   * and when it is applied.
   */
  boolean isTwoPhase() {
    return this == COPY;
  }

  /** Returns true if callers that are not members of this peer's cluster are served too. */
  boolean isOpenToStrangers() {
    return policy == Policy.OPEN;
  }

  byte code() {
    return code;
  }

  Lane lane() {
    return lane;
  }

  static Optional<PeerRpcService> of(byte code) {
    for (var service : values()) {
      if (service.code == code) {
        return Optional.of(service);
      }
    }
    return Optional.empty();
  }
}
