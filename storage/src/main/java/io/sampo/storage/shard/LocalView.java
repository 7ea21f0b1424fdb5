package io.sampo.storage.shard;

/** A point-in-time view of a shard on this node. Reads never block writers. */
public interface LocalView extends ShardView {

  /**
   * Runs a read synchronously and throws on error. Call it on a read thread, or from an update that
   * depends on the result.
   */
  <A> A readSync(ShardRead.SingleThreaded<A> request, Deadline deadline);

  /** Returns a view that includes deferred points, which updates must see. */
  default LocalView stored() {
    return this;
  }

  /** Returns the operation up to which this view is visible to clients. Cheap and thread-safe. */
  default ReadWatermark visibility() {
    return ReadWatermark.ALL;
  }
}
