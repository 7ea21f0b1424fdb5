package io.sampo.cluster.placement.balance;

import io.sampo.cluster.control.membership.ReplicaLoadReport;
import io.sampo.shard.model.ReplicaId;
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
 */
record ShardLoadStats(
    long atNanos,
    List<ReplicaLoadReport> replicas,
    Map<ReplicaId, Long> bytes,
    Map<ReplicaId, Double> traffic) {
  static final ShardLoadStats UNKNOWN = new ShardLoadStats(0, List.of(), Map.of(), Map.of());

  /**
   * The period over which search load is averaged. It is long, so that a short burst of searches
   * does not trigger shard moves.
   */
  private static final Duration AVERAGED_OVER = Duration.ofMinutes(10);

  /**
   * Returns the statistics updated with new load reports. The search load of a new or reopened
   * replica is measured from this report on.
   */
  ShardLoadStats next(List<ReplicaLoadReport> told, long nowNanos) {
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
    return new ShardLoadStats(nowNanos, told, sizes, rates);
  }
}
