package io.sampo.cluster.balance;

import io.sampo.shard.model.ReplicaId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * How large shards are, and how much they are searched. Immutable.
 *
 * @param replicas as their peers told last
 * @param bytes of one replica, by shard
 * @param traffic searched bytes a second of all replicas together, by shard: a moving average
 */
record ShardWeights(
    long atNanos,
    List<ReplicaUse> replicas,
    Map<ReplicaId, Long> bytes,
    Map<ReplicaId, Double> traffic) {
  static final ShardWeights UNKNOWN = new ShardWeights(0, List.of(), Map.of(), Map.of());

  /** A burst of searches is over before a shard has moved. */
  private static final Duration AVERAGED_OVER = Duration.ofMinutes(10);

  /**
   * With what the peers tell now. A replica that is new, or was opened anew, counts from now on.
   */
  ShardWeights next(List<ReplicaUse> told, long nowNanos) {
    double seconds = Math.max(1, nowNanos - atNanos) / 1e9;
    double kept = Math.exp(-seconds / AVERAGED_OVER.toSeconds());
    var before = replicas.stream().collect(Collectors.groupingBy(ReplicaUse::shard));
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
    return new ShardWeights(nowNanos, told, sizes, rates);
  }
}
