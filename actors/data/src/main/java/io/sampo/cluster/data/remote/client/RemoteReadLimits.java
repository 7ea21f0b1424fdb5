package io.sampo.cluster.data.remote.client;

import io.sampo.cluster.data.remote.codec.MessageHeapEstimator;
import io.sampo.cluster.data.remote.codec.ReadRequest;
import io.sampo.cluster.data.remote.codec.ViewLease;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.scheduling.Tenant;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import org.jspecify.annotations.Nullable;

/**
 * The size and memory limits of a read from a remote shard.
 *
 * @param maxContentBytes the limit on payload and vector bytes in the response
 * @param maxItems the maximum number of points or values in the response
 * @param memory the reservation that is charged for the request and the response
 * @param profile the step below which the call is recorded
 * @param tenant the tenant in whose turns the peer runs the read
 * @param lease the view that the read must use; {@code null} for the current one
 */
record RemoteReadLimits(
    long maxContentBytes,
    int maxItems,
    Reservation memory,
    ProfileStep profile,
    Tenant tenant,
    @Nullable ViewLease lease) {
  static final RemoteReadLimits NONE =
      new RemoteReadLimits(
          Deadline.ALL_CONTENT, 0, Reservation.UNLIMITED, ProfileStep.NONE, Tenant.NONE, null);

  static RemoteReadLimits of(ShardReadRequest<?> read, Deadline deadline) {
    return new RemoteReadLimits(
        deadline.maxContentBytes(),
        MessageHeapEstimator.maxItems(read),
        deadline.memory(),
        deadline.profile(),
        deadline.ticket().tenant(),
        null);
  }

  /** Returns no limits, for a call that is recorded below {@code step}. */
  static RemoteReadLimits unlimited(ProfileStep step) {
    return new RemoteReadLimits(
        NONE.maxContentBytes, NONE.maxItems, NONE.memory, step, NONE.tenant, null);
  }

  RemoteReadLimits under(ViewLease view) {
    return new RemoteReadLimits(maxContentBytes, maxItems, memory, profile, tenant, view);
  }

  /** Returns about the largest size of the response, or {@code Long.MAX_VALUE} if it has none. */
  long maxResponseBytes(ReadRequest<?> request) {
    if (request instanceof ReadRequest.Metered(var inner)) {
      return maxResponseBytes(inner);
    }
    long contentBytes =
        request instanceof ReadRequest.Read(var read)
                && (read instanceof ShardReadRequest.Search
                    || read instanceof ShardReadRequest.LoadContent)
            ? maxContentBytes
            : 0;
    return request.responseType().hasHits() && contentBytes != Deadline.ALL_CONTENT
        ? contentBytes + maxItems * MessageHeapEstimator.ENCODED_ITEM_BYTES
        : Long.MAX_VALUE;
  }

  /** Returns the limit on payload and vector bytes in the response, or {@code null} if none. */
  @Nullable Long contentLimit() {
    return maxContentBytes == Deadline.ALL_CONTENT ? null : maxContentBytes;
  }
}
