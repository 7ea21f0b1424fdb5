package io.sampo.storage.shard;

/** A point-in-time view of a shard on this node. Reads never block writers. */
public interface LocalShardView extends ShardView {

  /**
   * Runs a read synchronously and throws on error. Call it on a read thread, or from an update that
   * depends on the result.
   */
  <A> A readSync(ShardRead.SingleThreaded<A> request, Deadline deadline);

  /** Returns a view for updates, which also sees points hidden from clients until indexed. */
  default LocalShardView stored() {
    return this;
  }

  /** Returns how far client reads lag behind applied operations. Cheap and thread-safe. */
  default ReadWatermark visibility() {
    return ReadWatermark.ALL;
  }
}
