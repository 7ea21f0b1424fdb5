package io.sampo.grpc.call;

import io.sampo.cluster.api.access.RequestAudit;
import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.points.MissingShards;
import io.sampo.cluster.api.points.RequestContext;
import io.sampo.cluster.api.requests.RequestProfile;
import io.sampo.storage.model.Reservation;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A decoded unary request with its context.
 *
 * @param collection the {@code collection_name} of the message, or empty
 * @param timeout the {@code grpc-timeout} header, or {@code null}
 * @param userAgent the {@code user-agent} header, or {@code null}
 * @param missing collects unavailable shards, or {@code null} if results must be complete
 */
public record Call<Q>(
    Q message,
    String collection,
    RequestContext context,
    @Nullable Duration timeout,
    @Nullable String userAgent,
    @Nullable MissingShards missing,
    long startedNanos,
    LongSupplier clock,
    RequestAudit audit,
    RequestProfile profile) {

  public Rights rights() {
    return context.rights();
  }

  /** Returns the reservation of this call, which already covers its message. */
  public Reservation memory() {
    return context.memory();
  }

  /** Returns the seconds since the call arrived. */
  public double seconds() {
    return (clock.getAsLong() - startedNanos) / 1e9;
  }
}
