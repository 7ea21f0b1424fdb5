package io.sampo.cluster.data.collection;

import static io.sampo.storage.model.RejectedException.badRequest;

import io.sampo.cluster.api.collections.ReshardingControlRequest;
import io.sampo.cluster.control.catalog.CatalogCommand.StartResharding;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ReshardingRules;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Builds the coordinator command that starts resharding. Has no side effects. */
final class ReshardingPlanner {
  private ReshardingPlanner() {}

  /**
   * Validates the request and places each new shard on the peers with the fewest replicas of the
   * collection, in different zones where possible. If too few peers are alive, offline peers get
   * their replicas when they return.
   *
   * @param known the peers that may get the new shards
   * @param alive the peers that are currently reachable
   * @param avoided the peers that are being drained, or are unfit for new replicas
   * @throws RejectedException if the coordinator would reject the command
   */
  static StartResharding command(
      CollectionEntry entry,
      ReshardingControlRequest.Start start,
      List<PeerId> known,
      List<PeerId> alive,
      Set<PeerId> avoided,
      Function<PeerId, String> zone,
      UUID name) {
    var shards = ReshardingRules.shards(entry, start.key());
    int target = start.target(shards.size());
    boolean up = target > shards.size();
    RejectedException.throwIfPresent(ReshardingRules.validateStart(entry, target, start.key()));
    if (start.up() != null && start.up() != up) {
      throw badRequest(
          "direction contradicts the change from %d to %d shards".formatted(shards.size(), target));
    }
    var wanted = start.peer();
    if (wanted != null && !known.contains(wanted)) {
      throw badRequest("Peer " + wanted + " does not exist");
    }
    if (wanted != null && up && !alive.contains(wanted)) {
      throw badRequest("Peer " + wanted + " cannot be reached now");
    }
    var preference =
        Comparator.comparing((PeerId peer) -> !peer.equals(wanted))
            .thenComparing(avoided::contains)
            .thenComparing(peer -> !alive.contains(peer));
    var placement =
        up
            ? place(
                entry,
                target - shards.size(),
                replicationFactor(entry, start),
                known,
                preference,
                zone)
            : List.of(holder(entry, wanted, shards.get(target)));
    var resize =
        new StartResharding.Resize(shards.size(), target, placement.stream().skip(1).toList());
    return new StartResharding(
        entry.uuid(),
        name,
        up,
        start.key(),
        placement.getFirst(),
        start.shardNumber() == null ? null : resize,
        true);
  }

  /** Returns the peers of each new shard. Preference counts first, then zones, then load. */
  private static List<List<PeerId>> place(
      CollectionEntry entry,
      int shards,
      int replicas,
      List<PeerId> known,
      Comparator<PeerId> preference,
      Function<PeerId, String> zone) {
    var load = new HashMap<Long, Integer>();
    entry
        .shards()
        .values()
        .forEach(states -> states.keySet().forEach(peer -> load.merge(peer, 1, Integer::sum)));
    var inZone = new HashMap<String, Integer>();
    var order =
        preference
            .thenComparingInt(peer -> inZone.getOrDefault(zone.apply(peer), 0))
            .thenComparingInt(peer -> load.getOrDefault(peer.value(), 0))
            .thenComparingLong(PeerId::value);
    var placement = new ArrayList<List<PeerId>>();
    while (placement.size() < shards) {
      var holders = new ArrayList<PeerId>();
      inZone.clear();
      while (holders.size() < Math.min(replicas, known.size())) {
        var next = known.stream().filter(peer -> !holders.contains(peer)).min(order).orElseThrow();
        holders.add(next);
        load.merge(next.value(), 1, Integer::sum);
        inZone.merge(zone.apply(next), 1, Integer::sum);
      }
      placement.add(holders);
    }
    return placement;
  }

  /**
   * Returns a new shard's replica count. A shard key's own replication factor is not stored, so it
   * is derived from the key's existing shards.
   */
  private static int replicationFactor(
      CollectionEntry entry, ReshardingControlRequest.Start start) {
    int ofCollection = Math.max(1, entry.config().params().replicationFactor());
    if (start.key() == null) {
      return ofCollection;
    }
    int ofKey =
        ReshardingRules.shards(entry, start.key()).stream()
            .mapToInt(shard ->
                (int) entry.holders(shard, state -> state != ReplicaState.LISTENER).count())
            .min()
            .orElse(0);
    return Math.max(ofCollection, ofKey);
  }

  /**
   * Selects the peer to report for a scale-down. This is the peer named in the request, or else a
   * peer with an Active replica of the shard being removed.
   */
  private static List<PeerId> holder(
      CollectionEntry entry, @Nullable PeerId asked, ShardId removed) {
    if (asked != null) {
      return List.of(asked);
    }
    return entry.holders(removed, state -> state == ReplicaState.ACTIVE).limit(1).toList();
  }
}
