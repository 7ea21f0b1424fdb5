package io.sampo.cluster.standby.remote;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardKeyProperties;
import io.sampo.cluster.control.catalog.StandbyKey;
import io.sampo.cluster.control.catalog.model.Promotion;
import io.sampo.cluster.control.catalog.model.StandbyLink;
import io.sampo.cluster.control.catalog.model.StandbyRole;
import io.sampo.cluster.control.membership.BalancerState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A cluster's collections and aliases, and its part in any link, as of a catalog index.
 *
 * @param link its link, if it is a standby
 * @param takeover the switchover that is making it the primary
 * @param promotedBy the switchover that has ended its last link
 * @param fence the switchover that is making it a standby
 */
public record Listing(
    long index,
    List<Item> collections,
    Map<String, String> aliases,
    @Nullable UUID link,
    @Nullable UUID takeover,
    @Nullable UUID promotedBy,
    @Nullable UUID fence) {
  /**
   * One collection.
   *
   * @param retains true if it has {@code sampo_changes}
   * @param follows the id of the collection of which it is a read-only copy
   * @param promotedFrom the id of the collection of which it was a copy until the last promotion or
   *     switchover
   * @param keys the shard keys that do not follow the replication factor, each with the replicas
   *     that its copy needs
   */
  public record Item(
      String name,
      UUID id,
      boolean retains,
      @Nullable UUID follows,
      @Nullable UUID promotedFrom,
      List<ShardKeyProperties> keys) {
    public Item {
      keys = List.copyOf(keys);
    }
  }

  /**
   * Lists a catalog. If the reader already knows its index, the collections and aliases are left
   * out.
   */
  public static Listing of(CatalogState state, long knownIndex) {
    var link = StandbyKey.LINK.get(state);
    var promotion = StandbyKey.PROMOTION.get(state);
    boolean known = state.index() == knownIndex;
    var items = new ArrayList<Item>();
    var balancer = BalancerState.of(state.keys());
    for (var entry : known ? List.<CollectionEntry>of() : state.collections().values()) {
      var role = StandbyKey.role(entry.uuid()).get(state);
      items.add(
          new Item(
              entry.name(),
              entry.uuid(),
              entry.config().settings().changeRetention().isPresent(),
              sourceIn(role, link.map(StandbyLink::id)),
              sourceIn(role, promotion.map(Promotion::link)),
              keysOffFactor(entry, balancer)));
    }
    return new Listing(
        state.index(),
        items,
        known ? Map.of() : new TreeMap<>(state.aliases()),
        link.map(StandbyLink::id).orElse(null),
        link.map(StandbyLink::takeover).orElse(null),
        promotion.map(Promotion::switchover).orElse(null),
        link.map(StandbyLink::fence).map(StandbyLink.Fence::switchover).orElse(null));
  }

  private static @Nullable UUID sourceIn(Optional<StandbyRole> role, Optional<UUID> link) {
    return role.filter(found -> link.equals(Optional.of(found.link())))
        .map(StandbyRole::source)
        .orElse(null);
  }

  /**
   * Returns the shard keys with more or fewer replicas than the replication factor. Extra replicas
   * do not count while the balancer changes them, because they may not stay. A key with too few
   * asks for one, because it may only be on its way to a factor that the standby does not share.
   */
  private static List<ShardKeyProperties> keysOffFactor(
      CollectionEntry entry, BalancerState balancer) {
    int factor = entry.config().params().replicationFactor();
    var found = new ArrayList<ShardKeyProperties>();
    for (var key : entry.keys()) {
      var properties = ShardKeyProperties.of(entry, key);
      int replicas = Objects.requireNonNullElse(properties.replicas(), factor);
      if (replicas < factor) {
        found.add(new ShardKeyProperties(key.key(), properties.shards(), false, 1, List.of()));
      } else if (replicas > factor
          && key.shardIds().stream()
              .allMatch(shard -> balancer.replicaTarget(entry.replica(shard)).isEmpty())) {
        found.add(properties);
      }
    }
    return found;
  }

  public Map<String, Item> byName() {
    var byName = new TreeMap<String, Item>();
    collections.forEach(item -> byName.put(item.name(), item));
    return byName;
  }
}
