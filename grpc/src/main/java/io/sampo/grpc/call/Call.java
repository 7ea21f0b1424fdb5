package io.sampo.grpc.call;

import io.sampo.cluster.access.Rights;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.UsageAccount;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A request as it came in.
 *
 * @param rights of the client
 * @param timeout how long the client will wait ({@code grpc-timeout}), {@code null} = for ever
 * @param agent what the client calls itself, {@code null} = nothing
 * @param affinity of the replicas that a read asks, {@code null} = none given
 * @param usage is told what it takes; {@code null} = nobody asks
 * @param memory the reservation of this call, which already holds its message
 */
public record Call<Q>(
    Q message,
    Rights rights,
    @Nullable Duration timeout,
    @Nullable String agent,
    @Nullable String affinity,
    long startedNanos,
    LongSupplier clock,
    @Nullable UsageAccount usage,
    Reservation memory) {

  /** Seconds since the call came in. */
  public double seconds() {
    return (clock.getAsLong() - startedNanos) / 1e9;
  }

  Call<Q> chargedTo(UsageAccount account) {
    return new Call<>(
        message, rights, timeout, agent, affinity, startedNanos, clock, account, memory);
  }

  /** The same call, with a part of its message. */
  public <P> Call<P> about(P part) {
    return new Call<>(part, rights, timeout, agent, affinity, startedNanos, clock, usage, memory);
  }
}
