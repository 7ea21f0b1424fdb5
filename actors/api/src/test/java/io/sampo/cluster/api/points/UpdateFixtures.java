package io.sampo.cluster.api.points;

import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.places.Place;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.Reservation;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds the options of clients' updates. */
public final class UpdateFixtures {
  /** Waits for visibility, with weak ordering and the default timeout. */
  public static final UpdateOptions WAIT = options(true, WriteOptions.Ordering.WEAK);

  private UpdateFixtures() {}

  public static UpdateOptions options(boolean await, WriteOptions.Ordering ordering) {
    return UpdateOptions.of(new WriteOptions(await, ordering, null), RequestContext.INTERNAL);
  }

  public static UpdateOptions withKey(UpdateOptions options, @Nullable String key) {
    return new UpdateOptions(options.write(), options.context(), key, List.of());
  }

  /** Returns the options of a request that waits and has this header. */
  public static UpdateOptions withHeader(String name, String value) {
    var headers = RequestHeaders.of(Map.of(name, value)::get);
    return UpdateOptions.of(
        WriteOptions.WAIT,
        new RequestContext(
            Rights.ALL, headers, Reservation.UNLIMITED, null, ProfileStep.NONE, null, Place.NONE));
  }
}
