package io.sampo.cluster.placement.balance;

import io.sampo.cluster.control.membership.DiskSpaceReport;
import io.sampo.cluster.control.membership.ReplicaLoadReport;
import io.sampo.cluster.placement.balance.core.DiskCapacity;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The size and search load of each shard, for balancing. Immutable.
 *
 * @param replicas the latest report of each replica
 * @param bytes the size of one replica, by shard
 * @param traffic a moving average of searched bytes per second over all replicas, by shard
 * @param disks the free space of the peers at the time of the reports
 */
record ShardLoadStats(
    long atNanos,
    List<ReplicaLoadReport> replicas,
    Map<ReplicaId, Long> bytes,
    Map<ReplicaId, Double> traffic,
    Map<PeerId, DiskSpaceReport> disks) {
  static final ShardLoadStats UNKNOWN =
      new ShardLoadStats(0, List.of(), Map.of(), Map.of(), Map.of());

  /** The disk space of a replica per byte of its vectors and payloads, with indexes and ids. */
  private static final double DISK_BYTES_PER_BYTE = 1.5;

  /**
   * The period over which search load is averaged. It is long, so that a short burst of searches
   * does not trigger shard moves.
   */
  private static final Duration AVERAGED_OVER = Duration.ofMinutes(10);

  /**
   * Returns the statistics updated with new load reports. The search load of a new or reopened
   * replica is measured from this report on.
   */
  ShardLoadStats next(
      List<ReplicaLoadReport> told, Map<PeerId, DiskSpaceReport> toldDisks, long nowNanos) {
    double seconds = Math.max(1, nowNanos - atNanos) / 1e9;
    double kept = Math.exp(-seconds / AVERAGED_OVER.toSeconds());
    var before = replicas.stream().collect(Collectors.groupingBy(ReplicaLoadReport::shard));
    var sizes = new HashMap<ReplicaId, Long>();
    var rates = new HashMap<ReplicaId, Double>();
    for (var replica : told) {
      long searched =
          before.getOrDefault(replica.shard(), List.of()).stream()
              .filter(old -> old.peer().equals(replica.peer()))
              .mapToLong(old -> Math.max(0, replica.searchedBytes() - old.searchedBytes()))
              .sum();
      sizes.merge(replica.shard(), replica.bytes(), Math::max);
      rates.merge(replica.shard(), (1 - kept) * searched / seconds, Double::sum);
    }
    rates.replaceAll((shard, rate) -> rate + kept * traffic.getOrDefault(shard, 0.0));
    return new ShardLoadStats(nowNanos, told, sizes, rates, toldDisks);
  }

  /** Returns what the replicas of each peer with a known disk may grow to. */
  Map<PeerId, DiskCapacity> capacities() {
    var held = new HashMap<PeerId, Long>();
    replicas.forEach(replica -> held.merge(replica.peer(), replica.bytes(), Long::sum));
    var capacities = new HashMap<PeerId, DiskCapacity>();
    disks.forEach((peer, disk) -> {
      long heldBytes = held.getOrDefault(peer, 0L);
      capacities.put(
          peer,
          new DiskCapacity(
              heldBytes + roomAbove(DiskBudget.lowMarkBytes(disk.totalBytes()), disk),
              heldBytes + roomAbove(DiskBudget.okMarkBytes(disk.totalBytes()), disk)));
    });
    return capacities;
  }

  private static long roomAbove(long markBytes, DiskSpaceReport disk) {
    return (long) Math.floor((disk.freeBytes() - markBytes) / DISK_BYTES_PER_BYTE);
  }
}
