package io.sampo.cluster.access;

/** What a request needs; every route and every RPC declares it once. */
public enum Access {
  /** Nothing: health, and who answers here. */
  OPEN(false, false, false),
  /** To be let in at all; the answer shows what the client may see. */
  ANY(false, false, false),
  /** To read a collection and its points. */
  READ(false, false, false),
  /** To see how a collection is kept: its shards and snapshots. */
  INSPECT(false, false, true),
  /** To change points of a collection. */
  CHANGE_POINTS(true, false, false),
  /** To change indexes, vector names and snapshots of a collection. */
  CHANGE_COLLECTION(true, false, true),
  /** To read what is about the node, or about all collections. */
  READ_ALL(false, true, false),
  /** To change which collections there are, or the cluster. */
  MANAGE(true, true, false);

  /** The largest body or message that an {@link #OPEN} endpoint accepts. */
  public static final int MAX_OPEN_REQUEST_BYTES = 4096;

  private final boolean changes;
  private final boolean everywhere;
  private final boolean beyondPoints;

  Access(boolean changes, boolean everywhere, boolean beyondPoints) {
    this.changes = changes;
    this.everywhere = everywhere;
    this.beyondPoints = beyondPoints;
  }

  /** Whether something is other than before when it is done. */
  public boolean changes() {
    return changes;
  }

  /** Whether it is about more than one collection. */
  boolean isEverywhere() {
    return everywhere;
  }

  /** Whether it is about more than the points of a collection. */
  boolean isBeyondPoints() {
    return beyondPoints;
  }
}
