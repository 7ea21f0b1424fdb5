package io.sampo.cluster.control.catalog;

/// The stage of a resharding. {@link ReshardingRules} has the transitions.
///
/// | stage | ring of reads | ring of writes to moving points |
/// |---|---|---|
/// | Migrating points, Aborting | old | old |
/// | Handing over | old | none: they wait |
/// | Read ring committed | new | none: they wait |
/// | Write ring committed | new | new |
public enum ReshardingStage {
  MIGRATING_POINTS("MigratingPoints"),
  HANDING_OVER("HandingOver"),
  READ_HASH_RING_COMMITTED("ReadHashRingCommitted"),
  WRITE_HASH_RING_COMMITTED("WriteHashRingCommitted"),
  ABORTING("Aborting");

  private final String label;

  ReshardingStage(String label) {
    this.label = label;
  }

  /** Returns the name used in messages. */
  public String label() {
    return label;
  }

  /** Returns true if reads use the new hash ring. */
  public boolean readsUseNewRing() {
    return switch (this) {
      case READ_HASH_RING_COMMITTED, WRITE_HASH_RING_COMMITTED -> true;
      case MIGRATING_POINTS, HANDING_OVER, ABORTING -> false;
    };
  }

  /** Returns true if this stage blocks writes to the points that are moving to another shard. */
  public boolean blocksWrites() {
    return switch (this) {
      case HANDING_OVER, READ_HASH_RING_COMMITTED -> true;
      case MIGRATING_POINTS, WRITE_HASH_RING_COMMITTED, ABORTING -> false;
    };
  }

  /** Returns true if the resharding can still be aborted. */
  public boolean mayAbort() {
    return switch (this) {
      case MIGRATING_POINTS, HANDING_OVER -> true;
      case READ_HASH_RING_COMMITTED, WRITE_HASH_RING_COMMITTED, ABORTING -> false;
    };
  }

  /**
   * Returns true if {@code next} may follow this stage. The end of a resharding is not a stage and
   * is checked separately.
   */
  boolean mayBecome(ReshardingStage next) {
    return switch (this) {
      case MIGRATING_POINTS -> next == HANDING_OVER;
      case HANDING_OVER -> next == READ_HASH_RING_COMMITTED || next == MIGRATING_POINTS;
      case READ_HASH_RING_COMMITTED -> next == WRITE_HASH_RING_COMMITTED;
      case WRITE_HASH_RING_COMMITTED, ABORTING -> false;
    };
  }

  /**
   * Returns true if the resharding may end after this stage. Such a final stage only deletes points
   * from shards that do not own them.
   */
  public boolean mayEnd() {
    return switch (this) {
      case WRITE_HASH_RING_COMMITTED, ABORTING -> true;
      case MIGRATING_POINTS, HANDING_OVER, READ_HASH_RING_COMMITTED -> false;
    };
  }
}
