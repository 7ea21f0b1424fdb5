package io.sampo.cluster.control.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Where the shards of a shard key belong. It is stored in a cluster metadata key, which peers of
 * every release preserve. {@link ShardKeyPlacementRules} maintains it.
 *
 * @param peers the peers that the key's replicas are to stay on; empty for any
 * @param replicas the key's own replication factor, if it is below the collection's or the default
 */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record ShardKeyPlacement(List<Long> peers, @Nullable Integer replicas) {
  public static final String PREFIX = CatalogState.RESERVED_PREFIX + "placement/";

  /** The placement of a key that was created without one, or by a release before 0.5.0. */
  public static final ShardKeyPlacement ANY = new ShardKeyPlacement(List.of(), null);

  public ShardKeyPlacement {
    peers = peers == null ? List.of() : peers.stream().distinct().sorted().toList();
  }

  public static ShardKeyPlacement of(CatalogState state, UUID collection, ShardKey key) {
    return state.value(name(collection, key), ShardKeyPlacement.class).orElse(ANY);
  }

  /** Returns the placement of a shard's key. */
  public static ShardKeyPlacement of(CatalogState state, CollectionEntry entry, ShardId shard) {
    return entry.keyOf(shard).map(key -> of(state, entry.uuid(), key)).orElse(ANY);
  }

  /**
   * Returns how many replicas a shard needs at least. That is 0 while its key awaits its points, or
   * if the key's own factor is unknown.
   */
  public static int minReplicas(CatalogState state, CollectionEntry entry, ShardId shard) {
    var params = entry.config().params();
    if (!entry.isKeyed()) {
      return params.replicationFactor();
    }
    if (params.factorSource() == null || ShardKeyProperties.awaitsPoints(entry, shard)) {
      return 0;
    }
    var placement = of(state, entry, shard);
    int factor =
        Math.min(
            params.replicationFactor(),
            Objects.requireNonNullElse(placement.replicas, Integer.MAX_VALUE));
    return placement.peers.isEmpty() ? factor : Math.min(factor, placement.peers.size());
  }

  /** Returns the unlisted peers that hold a replica of the key, unless an operator is adding it. */
  public static List<PeerId> outside(CatalogState state, CollectionEntry entry, ShardKeyEntry key) {
    var placement = of(state, entry.uuid(), key.key());
    return key.shardIds().stream()
        .flatMap(shard ->
            entry
                .holders(shard, _ -> true)
                .filter(peer -> !placement.allows(peer) && !isRequested(entry, shard, peer)))
        .distinct()
        .toList();
  }

  private static boolean isRequested(CollectionEntry entry, ShardId shard, PeerId peer) {
    return entry.transfers().stream()
        .anyMatch(transfer ->
            transfer.requested()
                && transfer.shard() == shard.value()
                && transfer.to() == peer.value());
  }

  /** Returns true if a replica on this peer is within the placement. */
  public boolean allows(PeerId peer) {
    return peers.isEmpty() || peers.contains(peer.value());
  }

  public List<PeerId> peerIds() {
    return peers.stream().map(PeerId::new).toList();
  }

  static String prefix(UUID collection) {
    return PREFIX + collection + "/";
  }

  static String name(UUID collection, ShardKey key) {
    return prefix(collection) + key.shown();
  }

  String toJson() {
    return CatalogCodec.text(this);
  }
}
