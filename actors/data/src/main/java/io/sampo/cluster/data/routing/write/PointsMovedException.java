package io.sampo.cluster.data.routing.write;

/**
 * Signals that a write reached a shard whose points are moving to another. Nothing was written; the
 * caller must route the write again, possibly after a delay.
 */
public final class PointsMovedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public PointsMovedException() {
    super("the points change their shard", null, false, false);
  }
}
