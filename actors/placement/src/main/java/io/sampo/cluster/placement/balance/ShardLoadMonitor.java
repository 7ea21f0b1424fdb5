package io.sampo.cluster.placement.balance;

import io.sampo.cluster.control.membership.DiskSpaceReport;
import io.sampo.cluster.control.membership.ReplicaLoadReport;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Fetches the sizes and search load of all shards on demand. That makes every peer visit its
 * replicas, so the more there are, the longer the result is reused. Thread-safe.
 */
final class ShardLoadMonitor {
  /**
   * The largest replica that is transferred in a batch. Copying it costs less than the protocol.
   */
  private static final long MAX_SMALL_BYTES = 4 << 20;

  private static final Duration MIN_INTERVAL = Duration.ofSeconds(30);
  private static final Duration INTERVAL_PER_REPLICA = Duration.ofMillis(10);

  private record Replica(ReplicaId shard, PeerId peer) {}

  private final Supplier<CompletionStage<List<ReplicaLoadReport>>> fetch;
  private final Supplier<Map<PeerId, DiskSpaceReport>> disks;
  private final LongSupplier nanoTime;
  private ShardLoadStats stats = ShardLoadStats.UNKNOWN;
  private Set<Replica> small = Set.of();
  private long requestedNanos;
  private long receivedNanos;

  ShardLoadMonitor(
      Supplier<CompletionStage<List<ReplicaLoadReport>>> fetch,
      Supplier<Map<PeerId, DiskSpaceReport>> disks,
      LongSupplier nanoTime) {
    this.disks = disks;
    this.fetch = fetch;
    this.nanoTime = nanoTime;
    requestedNanos = nanoTime.getAsLong() - MIN_INTERVAL.toNanos();
  }

  synchronized ShardLoadStats stats() {
    return stats;
  }

  CompletionStage<ShardLoadStats> measure() {
    return fetch.get().thenApply(this::update);
  }

  /**
   * Measures unless that was done recently. The statistics stay as they are if no report differs.
   */
  Optional<CompletionStage<ShardLoadStats>> measureIfDue() {
    return claimTurn()
        ? Optional.of(fetch.get().thenApply(this::updateIfChanged))
        : Optional.empty();
  }

  /** Returns true if a recent report shows the peer's replica as small. Measures if that is due. */
  boolean isSmall(ReplicaId shard, PeerId peer) {
    measureIfDue();
    synchronized (this) {
      return nanoTime.getAsLong() - receivedNanos < 2 * intervalNanos()
          && small.contains(new Replica(shard, peer));
    }
  }

  private long intervalNanos() {
    return Math.max(
        MIN_INTERVAL.toNanos(), stats.replicas().size() * INTERVAL_PER_REPLICA.toNanos());
  }

  private synchronized boolean claimTurn() {
    long now = nanoTime.getAsLong();
    boolean due = now - requestedNanos >= intervalNanos();
    if (due) {
      requestedNanos = now;
    }
    return due;
  }

  private synchronized ShardLoadStats updateIfChanged(List<ReplicaLoadReport> reports) {
    receivedNanos = nanoTime.getAsLong();
    return reports.equals(stats.replicas()) && disks.get().equals(stats.disks())
        ? stats
        : update(reports);
  }

  private synchronized ShardLoadStats update(List<ReplicaLoadReport> reports) {
    receivedNanos = nanoTime.getAsLong();
    stats = stats.next(reports, disks.get(), receivedNanos);
    small =
        reports.stream()
            .filter(report -> report.bytes() <= MAX_SMALL_BYTES)
            .map(report -> new Replica(report.shard(), report.peer()))
            .collect(Collectors.toSet());
    return stats;
  }
}
