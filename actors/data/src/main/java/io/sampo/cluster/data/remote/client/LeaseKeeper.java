package io.sampo.cluster.data.remote.client;

import io.sampo.cluster.data.remote.codec.LeaseRenewal;
import io.sampo.cluster.data.remote.codec.ViewLease;
import io.sampo.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/**
 * Numbers the {@link ViewLease}s of this peer's reads, and tells their peers which are still in
 * use. A read so costs no further message: one {@link LeaseRenewal} per interval releases all that
 * have ended. A peer without leases gets none. Thread-safe.
 */
final class LeaseKeeper {
  /** About how long a replica keeps a view after its read has ended. */
  static final Duration INTERVAL = Duration.ofMillis(250);

  private final long holder;
  private final BiConsumer<Long, LeaseRenewal> network;
  private final Scheduler scheduler;
  private final List<Lease> leases = new ArrayList<>();
  private long lastNumber;

  private record Lease(long member, long number, BooleanSupplier hasEnded) {}

  /**
   * Creates the keeper.
   *
   * @param network sends a renewal to a member, and may lose it
   */
  LeaseKeeper(long holder, BiConsumer<Long, LeaseRenewal> network, Scheduler scheduler) {
    this.holder = holder;
    this.network = network;
    this.scheduler = scheduler;
  }

  /** Returns a new lease on a member, which is renewed until {@code hasEnded} returns true. */
  synchronized ViewLease acquire(long member, BooleanSupplier hasEnded) {
    if (leases.isEmpty()) {
      scheduler.later(INTERVAL, this::renew);
    }
    leases.add(new Lease(member, ++lastNumber, hasEnded));
    return new ViewLease(holder, lastNumber, false);
  }

  private void renew() {
    var renewals = new HashMap<Long, LeaseRenewal>();
    synchronized (this) {
      leases.forEach(lease ->
          renewals.computeIfAbsent(
              lease.member(), _ -> new LeaseRenewal(holder, lastNumber, new HashSet<>())));
      leases.removeIf(lease -> lease.hasEnded().getAsBoolean());
      leases.forEach(lease ->
          Objects.requireNonNull(renewals.get(lease.member())).numbers().add(lease.number()));
      if (!leases.isEmpty()) {
        scheduler.later(INTERVAL, this::renew);
      }
    }
    renewals.forEach(network);
  }
}
