package io.sampo.cluster.data.collection.change;

import io.sampo.cluster.control.catalog.CatalogCommand.StartResharding;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ReshardingRules;
import io.sampo.cluster.data.collection.api.ReshardingChange;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** Builds the coordinator command that starts resharding. Has no side effects. */
final class ReshardingPlanner {
  private ReshardingPlanner() {}

  /**
   * Validates the request and places the new shard on the peers with the fewest replicas of the
   * collection. If too few peers are alive, offline peers get their replicas when they return.
   *
   * @param known all peers of the cluster
   * @param alive the peers that are currently reachable
   * @param draining the peers that are being drained
   * @throws RejectedException if the coordinator would reject the command
   */
  static StartResharding command(
      CollectionEntry entry,
      ReshardingChange.Start start,
      List<PeerId> known,
      List<PeerId> alive,
      Set<PeerId> draining,
      UUID name) {
    ReshardingRules.validateStart(entry, start.up(), start.key())
        .ifPresent(
            why -> {
              throw new RejectedException(why);
            });
    var wanted = start.peer();
    if (wanted != null && !known.contains(wanted)) {
      throw rejected("Peer " + wanted + " does not exist");
    }
    if (wanted != null && start.up() && !alive.contains(wanted)) {
      throw rejected("Peer " + wanted + " cannot be reached now");
    }
    return new StartResharding(
        entry.uuid(),
        name,
        start.up(),
        start.key(),
        start.up() ? holders(entry, start, known, alive, draining) : holder(entry, start));
  }

  private static List<PeerId> holders(
      CollectionEntry entry,
      ReshardingChange.Start start,
      List<PeerId> known,
      List<PeerId> alive,
      Set<PeerId> draining) {
    return known.stream()
        .sorted(
            Comparator.comparing((PeerId peer) -> !peer.equals(start.peer()))
                .thenComparing(draining::contains)
                .thenComparing(peer -> !alive.contains(peer))
                .thenComparingLong(peer -> replicas(entry, peer))
                .thenComparingLong(PeerId::value))
        .limit(replicationFactor(entry, start))
        .toList();
  }

  /**
   * Returns the new shard's replica count. A shard key's own replication factor is not stored, so
   * it is derived from the key's existing shards.
   */
  private static int replicationFactor(CollectionEntry entry, ReshardingChange.Start start) {
    int ofCollection = Math.max(1, entry.config().params().replicationFactor());
    if (start.key() == null) {
      return ofCollection;
    }
    int ofKey =
        ReshardingRules.shards(entry, start.key()).stream()
            .mapToInt(shard -> entry.shards().getOrDefault(shard.value(), Map.of()).size())
            .min()
            .orElse(0);
    return Math.max(ofCollection, ofKey);
  }

  private static long replicas(CollectionEntry entry, PeerId peer) {
    return entry.shards().values().stream()
        .filter(replicas -> replicas.containsKey(peer.value()))
        .count();
  }

  /** Returns the requested peer, or else one with an Active replica of the shard being removed. */
  private static List<PeerId> holder(CollectionEntry entry, ReshardingChange.Start start) {
    var asked = start.peer();
    if (asked != null) {
      return List.of(asked);
    }
    var last = ReshardingRules.shards(entry, start.key()).getLast();
    return entry.shards().getOrDefault(last.value(), Map.of()).entrySet().stream()
        .filter(replica -> replica.getValue() == ReplicaState.ACTIVE)
        .map(replica -> new PeerId(replica.getKey()))
        .sorted(Comparator.comparingLong(PeerId::value))
        .limit(1)
        .toList();
  }

  private static RejectedException rejected(String why) {
    return new RejectedException(new Rejection.BadRequest(why));
  }
}
