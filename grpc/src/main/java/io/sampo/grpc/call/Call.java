package io.sampo.grpc.call;

import io.sampo.cluster.api.access.RequestAudit;
import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.points.InferenceContext;
import io.sampo.cluster.api.points.MissingShards;
import io.sampo.cluster.api.points.RequestHeaders;
import io.sampo.cluster.api.requests.RequestProfile;
import io.sampo.storage.model.HardwareUsageCounter;
import io.sampo.storage.model.Reservation;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A decoded unary request with its context.
 *
 * @param rights the client's permissions
 * @param timeout the {@code grpc-timeout} header, or {@code null}
 * @param userAgent the {@code user-agent} header, or {@code null}
 * @param affinity the key that routes related reads to the same replicas, or {@code null}
 * @param missing collects unavailable shards, or {@code null} if results must be complete
 * @param usage collects hardware usage, or {@code null} if usage reporting is off
 * @param memory the reservation of this call, which already covers its message
 */
public record Call<Q>(
    Q message,
    Rights rights,
    @Nullable Duration timeout,
    @Nullable String userAgent,
    @Nullable String affinity,
    @Nullable MissingShards missing,
    RequestHeaders writeHeaders,
    long startedNanos,
    LongSupplier clock,
    @Nullable HardwareUsageCounter usage,
    Reservation memory,
    RequestAudit audit,
    RequestProfile profile,
    InferenceContext inference) {

  /** Returns the seconds since the call arrived. */
  public double seconds() {
    return (clock.getAsLong() - startedNanos) / 1e9;
  }

  Call<Q> chargedTo(HardwareUsageCounter account) {
    return new Call<>(
        message,
        rights,
        timeout,
        userAgent,
        affinity,
        missing,
        writeHeaders,
        startedNanos,
        clock,
        account,
        memory,
        audit,
        profile,
        inference);
  }

  /** Returns this call with its message replaced by {@code part}. */
  public <P> Call<P> withMessage(P part) {
    return new Call<>(
        part,
        rights,
        timeout,
        userAgent,
        affinity,
        missing,
        writeHeaders,
        startedNanos,
        clock,
        usage,
        memory,
        audit,
        profile,
        inference);
  }
}
