package io.sampo.cluster.control.ring;

import io.sampo.storage.hash.SplitMix64;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Assigns the replicas of new shards to peers. */
public final class ReplicaPlacement {
  private ReplicaPlacement() {}

  /**
   * Returns the peers that may host new replicas. These are the live peers, or all peers if too few
   * are alive for the replication factor. A replica on an offline peer starts when the peer
   * returns. Listeners are used only if there is no other peer, because they get their replicas in
   * addition ({@code ListenerRules}).
   *
   * @param known all peers, alive or not
   */
  public static List<PeerId> pool(
      int replicas, List<PeerId> known, List<PeerId> alive, Set<PeerId> listeners) {
    var normal = withoutListeners(known, listeners);
    var live = alive.stream().filter(normal::contains).toList();
    return live.size() >= replicas ? live : normal;
  }

  /** Returns the peers that are no listeners, or all of them if there is no such peer. */
  public static List<PeerId> withoutListeners(List<PeerId> peers, Set<PeerId> listeners) {
    var normal = peers.stream().filter(peer -> !listeners.contains(peer)).toList();
    return normal.isEmpty() ? peers : normal;
  }

  /**
   * Assigns replicas round-robin over a random permutation of the peers. A shard's replicas are on
   * different peers, and in different zones where possible. Within a zone, the peers' replica
   * counts differ by at most one.
   *
   * @param replicas replicas per shard, capped at the number of peers
   * @param seed the seed of the permutation
   */
  public static Map<ShardId, List<PeerId>> assign(
      int shards, int replicas, List<PeerId> peers, Function<PeerId, String> zone, long seed) {
    var order = new ArrayList<>(peers);
    order.sort(
        Comparator.<PeerId>comparingLong(peer -> SplitMix64.mix(peer.value() ^ seed))
            .thenComparingLong(PeerId::value));
    var placement = new LinkedHashMap<ShardId, List<PeerId>>();

    for (int shard = 0; shard < shards; shard++) {
      var holders = new ArrayList<PeerId>();
      var inZone = new HashMap<String, Integer>();
      for (int replica = 0; replica < Math.min(replicas, peers.size()); replica++) {
        // Take the peer that has waited longest, among the zones with the fewest replicas.
        var next =
            Collections.min(
                order, Comparator.comparingInt(peer -> inZone.getOrDefault(zone.apply(peer), 0)));
        order.remove(next);
        holders.add(next);
        inZone.merge(zone.apply(next), 1, Integer::sum);
      }
      order.addAll(holders);
      placement.put(new ShardId(shard), holders);
    }
    return placement;
  }
}
