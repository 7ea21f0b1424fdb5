package io.sampo.cluster.data.remote.server;

import io.sampo.cluster.data.remote.codec.LeaseRenewal;
import io.sampo.cluster.data.remote.codec.ViewLease;
import io.sampo.runtime.Scheduler;
import io.sampo.storage.shard.LocalShardReader;
import io.sampo.storage.shard.ViewLostException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The views of local replicas that this peer keeps for the reads of other peers. Thread-safe.
 *
 * <ol>
 *   <li>The first read under a {@link ViewLease} takes the replica's current view.
 *   <li>Later reads under it get the same view.
 *   <li>A {@link LeaseRenewal} releases the holder's leases that have ended, and extends the rest.
 *   <li>A lease is <em>revoked</em> if its holder falls silent, or if it is the oldest of too many.
 * </ol>
 *
 * <p><b>Invariant.</b> A lease that is in use never gets two views: after a revocation or a restart
 * of this peer, its reads fail with {@link ViewLostException}.
 */
final class LeasedViews {
  /** A view keeps the files of replaced segments, so it must not outlast a dead holder for long. */
  static final Duration TERM = Duration.ofSeconds(30);

  /** Several runs of each peer of the largest cluster. */
  private static final int MAX_HOLDERS = 4096;

  private final int maxLeases;
  private final Scheduler scheduler;

  /** Oldest first. */
  private final LinkedHashMap<Key, Lease> leases = new LinkedHashMap<>();

  /** The highest revoked number of each holder. No lower one is granted, as it may be in use. */
  private final LinkedHashMap<Long, Long> revoked = new LinkedHashMap<>();

  private boolean isSweepScheduled;

  private record Key(long holder, long number) {}

  private static final class Lease {
    final LocalShardReader view;
    long renewedNanos;

    Lease(LocalShardReader view, long nowNanos) {
      this.view = view;
      renewedNanos = nowNanos;
    }
  }

  LeasedViews(int maxLeases, Scheduler scheduler) {
    this.maxLeases = maxLeases;
    this.scheduler = scheduler;
  }

  /** Returns the view of a lease. A new lease takes it from {@code current}, which may throw. */
  LocalShardReader view(ViewLease lease, Supplier<LocalShardReader> current) {
    var key = new Key(lease.holder(), lease.number());
    if (!lease.isGranted()) {
      return grant(key, current.get());
    }
    synchronized (this) {
      var held = leases.get(key);
      if (held == null) {
        throw new ViewLostException();
      }
      return held.view;
    }
  }

  /** The first reads of a query's prefetches arrive together, and share the earliest view. */
  private synchronized LocalShardReader grant(Key key, LocalShardReader view) {
    var held = leases.get(key);
    if (held != null) {
      return held.view;
    }
    if (key.number() <= revoked.getOrDefault(key.holder(), Long.MIN_VALUE)) {
      throw new ViewLostException();
    }
    leases.put(key, new Lease(view, scheduler.nanoTime()));
    if (leases.size() > maxLeases) {
      revoke(leases.firstEntry().getKey());
    }
    scheduleSweep();
    return view;
  }

  synchronized void renew(LeaseRenewal renewal) {
    long nowNanos = scheduler.nanoTime();
    for (var entries = leases.entrySet().iterator(); entries.hasNext(); ) {
      var entry = entries.next();
      var key = entry.getKey();
      if (key.holder() != renewal.holder() || key.number() > renewal.lastNumber()) {
        continue;
      }
      if (renewal.numbers().contains(key.number())) {
        entry.getValue().renewedNanos = nowNanos;
      } else {
        entries.remove();
      }
    }
  }

  private void revoke(Key key) {
    leases.remove(key);
    revoked.merge(key.holder(), key.number(), Math::max);
    if (revoked.size() > MAX_HOLDERS) {
      revoked.pollFirstEntry();
    }
  }

  private void scheduleSweep() {
    if (!isSweepScheduled && !leases.isEmpty()) {
      isSweepScheduled = true;
      scheduler.later(TERM.dividedBy(3), this::sweep);
    }
  }

  private synchronized void sweep() {
    isSweepScheduled = false;
    long nowNanos = scheduler.nanoTime();
    leases.entrySet().stream()
        .filter(entry -> nowNanos - entry.getValue().renewedNanos >= TERM.toNanos())
        .map(Map.Entry::getKey)
        .toList()
        .forEach(this::revoke);
    scheduleSweep();
  }
}
