package io.sampo.cluster.data.remote.client;

import io.sampo.cluster.data.remote.codec.MessageHeapEstimator;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardRead;
import org.jspecify.annotations.Nullable;

/**
 * The bounds of one read of another peer's shard.
 *
 * @param maxContentBytes the limit on payload and vector bytes in the response
 * @param maxItems the most points or values in the response
 * @param memory from which the request and the response are reserved
 */
record ReadLimits(long maxContentBytes, int maxItems, Reservation memory) {
  static final ReadLimits NONE = new ReadLimits(Deadline.ALL_CONTENT, 0, Reservation.UNLIMITED);

  static ReadLimits of(ShardRead<?> read, Deadline deadline) {
    return new ReadLimits(
        deadline.maxContentBytes(), MessageHeapEstimator.maxItems(read), deadline.memory());
  }

  /** Returns the limit on payload and vector bytes in the response, or {@code null} if none. */
  @Nullable Long contentLimit() {
    return maxContentBytes == Deadline.ALL_CONTENT ? null : maxContentBytes;
  }
}
