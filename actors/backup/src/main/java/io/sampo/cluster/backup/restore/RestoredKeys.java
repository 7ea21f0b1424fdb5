package io.sampo.cluster.backup.restore;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.ShardKeyProperties;
import io.sampo.storage.model.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The shard keys that a restore creates. A key keeps the peers of its placement that are members of
 * this cluster. If too few are to take its writes, as in another cluster, it may go to any peer.
 */
record RestoredKeys(RestorePlan plan, List<PeerId> members) {
  /** A collection may have thousands of keys. */
  private static final int MAX_WARNINGS = 100;

  List<ShardKeyProperties> all() {
    return plan.content().allKeys().stream().map(key -> key.withPlacement(keptPeers(key))).toList();
  }

  private List<Long> keptPeers(ShardKeyProperties key) {
    var kept = key.placement().stream().filter(peer -> members.contains(new PeerId(peer))).toList();
    return kept.size() < plan.content().config().settings().minInSync() ? List.of() : kept;
  }

  /** Describes the placements that change. A key that exists keeps its own. */
  List<String> warnings(CatalogState state) {
    var existing = state.resolve(plan.collection());
    var changed =
        plan.content().allKeys().stream()
            .filter(key -> existing.flatMap(entry -> entry.key(key.key())).isEmpty())
            .filter(key -> !keptPeers(key).equals(key.placement()))
            .toList();
    var warnings =
        new ArrayList<>(changed.stream().limit(MAX_WARNINGS).map(this::describe).toList());
    if (changed.size() > MAX_WARNINGS) {
      warnings.add(
          "%d more shard keys of `%s` cannot keep their placement"
              .formatted(changed.size() - MAX_WARNINGS, plan.collection()));
    }
    return warnings;
  }

  /** A key's replication factor is not stored, so nothing adds the missing replicas later. */
  private String describeReplicas(ShardKeyProperties key, int peers) {
    int replicas =
        Objects.requireNonNullElse(
            key.replicas(), plan.content().config().params().replicationFactor());
    return peers >= replicas
        ? ""
        : ", with %d of its %d replicas. Add the others with replicate_shard"
            .formatted(peers, replicas);
  }

  private String describe(ShardKeyProperties key) {
    var kept = keptPeers(key);
    return "Shard key %s of `%s` cannot keep its placement %s in this cluster, and is placed on %s"
        .formatted(
            key.key().shown(),
            plan.collection(),
            key.placement(),
            kept.isEmpty() ? "any peers" : kept + describeReplicas(key, kept.size()));
  }
}
