package io.sampo.cluster.api.access;

/** The permission that a request requires. Every REST route and gRPC method declares one. */
public enum RequiredAccess {
  /** Requires no authentication: health checks and version information. */
  OPEN(false, false, false),
  /** Requires any valid credentials; the response is filtered by the client's rights. */
  ANY(false, false, false),
  /**
   * Requires read access to a collection or to some of its shard keys. The endpoint must limit its
   * response to {@link Rights#shardKeys}.
   */
  READ_SCOPED(false, false, false),
  /** Requires read access to a whole collection and its points. */
  READ(false, false, false),
  /**
   * Requires read access to a collection, to view its shards and snapshots. A token limited to
   * points is not enough.
   */
  INSPECT(false, false, true),
  /**
   * Requires write access to the points of a collection or of some of its shard keys. The endpoint
   * must write through {@code TenantPointsApi}.
   */
  CHANGE_POINTS(true, false, false),
  /** Requires write access to a collection's indexes, vector names and snapshots. */
  CHANGE_COLLECTION(true, false, true),
  /** Requires global read access, for the node or all collections. */
  READ_ALL(false, true, false),
  /** Requires full admin (manage) rights, to create or delete collections or change the cluster. */
  MANAGE(true, true, false);

  /** The largest request body or gRPC message that an endpoint without authentication accepts. */
  public static final int MAX_OPEN_REQUEST_BYTES = 4096;

  private final boolean changes;
  private final boolean everywhere;
  private final boolean beyondPoints;

  RequiredAccess(boolean changes, boolean everywhere, boolean beyondPoints) {
    this.changes = changes;
    this.everywhere = everywhere;
    this.beyondPoints = beyondPoints;
  }

  /** Returns true if the request modifies state. */
  public boolean changes() {
    return changes;
  }

  /** Returns true if access to some shard keys of the collection is enough. */
  boolean admitsTenants() {
    return this == READ_SCOPED || this == CHANGE_POINTS;
  }

  /** Returns true if the request needs rights to the whole node, not just to some collections. */
  boolean requiresGlobalAccess() {
    return everywhere;
  }

  /**
   * Returns true if the request concerns shards, indexes or snapshots, so that a token limited to
   * points is not enough.
   */
  boolean requiresMoreThanPointAccess() {
    return beyondPoints;
  }
}
