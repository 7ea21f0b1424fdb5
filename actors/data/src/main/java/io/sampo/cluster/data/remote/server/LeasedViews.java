package io.sampo.cluster.data.remote.server;

import io.sampo.cluster.data.remote.codec.LeaseRenewal;
import io.sampo.cluster.data.remote.codec.ViewLease;
import io.sampo.runtime.Scheduler;
import io.sampo.storage.shard.ViewLostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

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
 * of this peer, its reads fail with {@link ViewLostException}. A lease outlasts the removal of its
 * replica, whose files stay mapped, so that a move disturbs no read.
 *
 * @param <V> a view
 */
final class LeasedViews<V> {
  /** A view keeps the files of replaced segments, so it must not outlast a dead holder for long. */
  static final Duration TERM = Duration.ofSeconds(30);

  /** Several runs of each peer of the largest cluster. */
  private static final int MAX_HOLDERS = 4096;

  private final int maxLeases;
  private final Scheduler scheduler;
  private final Consumer<V> release;

  /** Oldest first. */
  private final LinkedHashMap<Key, Lease> leases = new LinkedHashMap<>();

  /** The highest revoked number of each holder. No lower one is granted, as it may be in use. */
  private final LinkedHashMap<Long, Long> revoked = new LinkedHashMap<>();

  private boolean isSweepScheduled;

  private record Key(long holder, long number) {}

  private final class Lease {
    final V view;
    long renewedNanos;

    Lease(V view, long nowNanos) {
      this.view = view;
      renewedNanos = nowNanos;
    }
  }

  /** Creates the registry. {@code release} gets each view whose lease ends, and must not block. */
  LeasedViews(int maxLeases, Scheduler scheduler, Consumer<V> release) {
    this.release = release;
    this.maxLeases = maxLeases;
    this.scheduler = scheduler;
  }

  /** Returns the view of a lease that has been granted. */
  synchronized V get(ViewLease lease) {
    var held = leases.get(new Key(lease.holder(), lease.number()));
    if (held == null) {
      throw new ViewLostException();
    }
    return held.view;
  }

  /**
   * Keeps a view for a lease, and returns it. The first reads of a query's prefetches arrive
   * together, and all get the earliest view.
   */
  synchronized V grant(ViewLease lease, V view) {
    var key = new Key(lease.holder(), lease.number());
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

  /** Returns the views whose leases are extended. */
  synchronized List<V> renew(LeaseRenewal renewal) {
    var extended = new ArrayList<V>();
    long nowNanos = scheduler.nanoTime();
    for (var entries = leases.entrySet().iterator(); entries.hasNext(); ) {
      var entry = entries.next();
      var key = entry.getKey();
      if (key.holder() != renewal.holder() || key.number() > renewal.lastNumber()) {
        continue;
      }
      if (renewal.numbers().contains(key.number())) {
        entry.getValue().renewedNanos = nowNanos;
        extended.add(entry.getValue().view);
      } else {
        release.accept(entry.getValue().view);
        entries.remove();
      }
    }
    return extended;
  }

  private void revoke(Key key) {
    release.accept(Objects.requireNonNull(leases.remove(key)).view);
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
