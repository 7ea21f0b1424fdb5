package io.sampo.cluster.data.collection;

import io.sampo.cluster.api.collections.ReshardingControlRequest;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardKeyPlacement;
import io.sampo.cluster.control.membership.BalancerState;
import io.sampo.cluster.control.ring.ReplicaPlacement;
import io.sampo.cluster.data.upkeep.ShardCreationMemoryCheck;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Checks a client's or the balancer's request to start resharding against this peer's settings,
 * heap and view of the cluster.
 *
 * @param isAllowed true if resharding is enabled
 */
public record ReshardingAdmission(
    Catalog catalog,
    ClusterMembershipView peers,
    ShardCreationMemoryCheck capacity,
    Supplier<UUID> ids,
    boolean isAllowed) {
  /** Returns the command for the coordinator, or throws a {@link RejectedException}. */
  public CatalogCommand command(CollectionEntry entry, ReshardingControlRequest.Start start) {
    if (!isAllowed) {
      throw RejectedException.badRequest(
          "resharding is switched off by cluster.resharding_enabled");
    }
    var avoided = new HashSet<>(peers.allowing(PeerUse.CALL));
    peers.placementCandidates().forEach(avoided::remove);
    var staying = hosts(entry, start);
    var command =
        ReshardingPlanner.command(
            entry,
            start,
            staying,
            peers.allowing(PeerUse.CALL).stream().filter(staying::contains).toList(),
            avoided,
            BalancerState.zones(catalog.state()),
            Objects.requireNonNullElseGet(start.uuid(), ids));
    if (command.up()) {
      capacity.check(entry.config().params(), command.placement());
    }
    return command;
  }

  /** Returns the peer that the request names, and those within the placement of its shard key. */
  private List<PeerId> hosts(CollectionEntry entry, ReshardingControlRequest.Start start) {
    var state = catalog.state();
    var key = start.key();
    var placement =
        key == null ? ShardKeyPlacement.ANY : ShardKeyPlacement.of(state, entry.uuid(), key);
    var staying = peers.staying();
    var listed = staying.stream().filter(placement::allows).toList();
    var hosts =
        ReplicaPlacement.withoutListeners(listed.isEmpty() ? staying : listed, state.listeners());
    return staying.stream()
        .filter(peer -> hosts.contains(peer) || peer.equals(start.peer()))
        .toList();
  }
}
