package io.sampo.cluster.api.points;

import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.places.Place;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.HardwareUsageCounter;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.Reservation;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What belongs to a client's request, whether it reads or writes. Each server builds it in one
 * place, and the options of a read or update carry it.
 *
 * @param memory the request's reservation, for its body, scratch space and the response
 * @param usage the account to charge for I/O, or {@code null} if usage is not reported
 * @param profile the step below which the request records its work
 * @param inference the context for embedding and reranking, or {@code null} without a client
 * @param place the request's place among those that its server works on
 */
public record RequestContext(
    Rights rights,
    RequestHeaders headers,
    Reservation memory,
    @Nullable HardwareUsageCounter usage,
    ProfileStep profile,
    @Nullable InferenceContext inference,
    Place place) {
  /** The context of the node's own requests. */
  public static final RequestContext INTERNAL =
      new RequestContext(
          Rights.ALL,
          RequestHeaders.NONE,
          Reservation.UNLIMITED,
          null,
          ProfileStep.NONE,
          null,
          Place.NONE);

  public RequestContext chargedTo(HardwareUsageCounter account) {
    return new RequestContext(rights, headers, memory, account, profile, inference, place);
  }

  /** Returns the options of the request's read, and has the response report its usage. */
  public ReadOptions beginRead(
      ReadOptions.@Nullable Consistency consistency, @Nullable Duration timeout) {
    if (usage != null) {
      usage.open();
    }
    return new ReadOptions(consistency, timeout, this);
  }

  /** Returns the options of the request's write. Usage is reported only if the client waits. */
  public WriteOptions beginWrite(
      boolean await, WriteOptions.Ordering ordering, @Nullable Duration timeout) {
    if (usage != null && await) {
      usage.open();
    }
    return new WriteOptions(await, ordering, timeout, profile);
  }
}
