package io.sampo.shard.model;

/**
 * The state of a replica in the cluster metadata. The names match Qdrant's. The methods switch over
 * all states without a default, so adding a state forces an update of each method.
 */
public enum ReplicaState {
  ACTIVE("Active", 1),
  DEAD("Dead", 2),
  INITIALIZING("Initializing", 3),
  PARTIAL("Partial", 4),
  RECOVERY("Recovery", 5),
  PARTIAL_SNAPSHOT("PartialSnapshot", 6),
  MANUAL_RECOVERY("ManualRecovery", 7),
  LISTENER("Listener", 8),
  /** An in-sync replica of a new shard that receives migrating points. It serves no reads. */
  RESHARDING("Resharding", 9),
  /**
   * An in-sync replica that receives points from another shard, which resharding is removing. The
   * replica keeps serving reads.
   */
  RESHARDING_SCALE_DOWN("ReshardingScaleDown", 10),
  ACTIVE_READ("ActiveRead", 11);

  private final String label;
  private final byte code;

  ReplicaState(String label, int code) {
    this.label = label;
    this.code = (byte) code;
  }

  /** Returns the state with the given {@link #code()}. */
  public static ReplicaState ofCode(byte code) {
    for (var state : values()) {
      if (state.code == code) {
        return state;
      }
    }
    throw new IllegalArgumentException("no replica state has the code " + code);
  }

  /** Returns the code that represents this state in files and messages. Codes are never reused. */
  public byte code() {
    return code;
  }

  /** Returns the state's name in JSON. */
  public String label() {
    return label;
  }

  /** Whether new writes are replicated to the replica. Otherwise it takes only forced ones. */
  public boolean getsWrites() {
    return switch (this) {
      case ACTIVE,
          INITIALIZING,
          PARTIAL,
          LISTENER,
          RESHARDING,
          RESHARDING_SCALE_DOWN,
          ACTIVE_READ ->
          true;
      case DEAD, RECOVERY, PARTIAL_SNAPSHOT, MANUAL_RECOVERY -> false;
    };
  }

  /** Whether the replica serves client reads. */
  public boolean servesReads() {
    return switch (this) {
      case ACTIVE, RESHARDING_SCALE_DOWN, ACTIVE_READ -> true;
      case DEAD,
          INITIALIZING,
          PARTIAL,
          RECOVERY,
          PARTIAL_SNAPSHOT,
          MANUAL_RECOVERY,
          LISTENER,
          RESHARDING ->
          false;
    };
  }

  /** Whether the replica is in sync: it holds every acknowledged write of its shard. */
  public boolean isActive() {
    return switch (this) {
      case ACTIVE, RESHARDING, RESHARDING_SCALE_DOWN -> true;
      case DEAD,
          INITIALIZING,
          PARTIAL,
          RECOVERY,
          PARTIAL_SNAPSHOT,
          MANUAL_RECOVERY,
          LISTENER,
          ACTIVE_READ ->
          false;
    };
  }

  /**
   * Whether the replica holds a whole copy of its shard, even if it serves no requests. Unlike an
   * in-sync replica, a listener's copy may lack the latest writes.
   */
  public boolean holdsData() {
    return switch (this) {
      case ACTIVE, RESHARDING, RESHARDING_SCALE_DOWN, ACTIVE_READ, LISTENER -> true;
      case DEAD, INITIALIZING, PARTIAL, RECOVERY, PARTIAL_SNAPSHOT, MANUAL_RECOVERY -> false;
    };
  }

  /**
   * Returns true if the two states are equal, or if both are in-sync states. Resharding moves
   * replicas between in-sync states without repairing them, so such a change must not clear a
   * recorded write failure.
   */
  public boolean isEquivalentTo(ReplicaState other) {
    return this == other || (isActive() && other.isActive());
  }

  /** Whether the replica may lead writes, and counts towards the write consistency factor. */
  public boolean mayLeadWrites() {
    return switch (this) {
      case ACTIVE, RESHARDING, RESHARDING_SCALE_DOWN, ACTIVE_READ -> true;
      case DEAD, INITIALIZING, PARTIAL, RECOVERY, PARTIAL_SNAPSHOT, MANUAL_RECOVERY, LISTENER ->
          false;
    };
  }

  /** Whether a peer with a replica in this state may pass its readiness probe. */
  public boolean isHealthy() {
    return switch (this) {
      case ACTIVE, MANUAL_RECOVERY, LISTENER, RESHARDING, RESHARDING_SCALE_DOWN -> true;
      case DEAD, INITIALIZING, PARTIAL, RECOVERY, PARTIAL_SNAPSHOT, ACTIVE_READ -> false;
    };
  }

  /** Returns true if a replica in this state is receiving data from a shard transfer. */
  public boolean isReceivingTransfer() {
    return switch (this) {
      case PARTIAL, RECOVERY, PARTIAL_SNAPSHOT, MANUAL_RECOVERY, ACTIVE_READ -> true;
      case ACTIVE, DEAD, INITIALIZING, LISTENER, RESHARDING, RESHARDING_SCALE_DOWN -> false;
    };
  }
}
