package io.sampo.storage.shard;

/** A point-in-time view of a shard on this node. Reads never block writers. */
public interface LocalShardReader extends ShardReader {

  /**
   * Runs a read synchronously and throws on error. Call it on a read thread, or from an update that
   * depends on the result.
   */
  <A> A readSync(ShardReadRequest.SingleThreaded<A> request, Deadline deadline);

  /**
   * Returns a view that includes the points that {@code prevent_unoptimized} hides from clients.
   * Updates use this view.
   */
  default LocalShardReader stored() {
    return this;
  }

  /** Returns how far client reads lag behind applied operations. Cheap and thread-safe. */
  default WriteVisibilityWatermark visibility() {
    return WriteVisibilityWatermark.ALL;
  }
}
