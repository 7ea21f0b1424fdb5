package io.sampo.cluster.data.collection;

import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogCommand.CreateShardKey;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardKeyRules;
import io.sampo.cluster.control.ring.ReplicaPlacement;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

/** Builds the coordinator command that creates a shard key. Has no side effects. */
final class CreateShardKeyCommandFactory {
  /**
   * The maximum number of shards per shard key. It bounds the size of the command that is sent to
   * the coordinator.
   */
  private static final int MAX_SHARDS = 10_000;

  private CreateShardKeyCommandFactory() {}

  /**
   * Validates the request and assigns peers to the key's shards.
   *
   * @param known all peers of the cluster
   * @param alive the peers that are currently reachable
   * @param seed a random seed that selects the first peer
   * @throws RejectedException if the coordinator would reject the command
   */
  static CatalogCommand.CreateShardKey command(
      CollectionEntry entry,
      NewShardKey wanted,
      List<PeerId> known,
      List<PeerId> alive,
      Set<PeerId> listeners,
      Function<PeerId, String> zone,
      long seed) {
    ShardKeyRules.validateCreate(entry, wanted.key())
        .ifPresent(CreateShardKeyCommandFactory::reject);
    var initial = wanted.initial();
    if (initial != null) {
      ShardKeyRules.validateInitialState(initial).ifPresent(CreateShardKeyCommandFactory::reject);
    }
    var params = entry.config().params();
    int shards = Objects.requireNonNullElse(wanted.shards(), params.shardNumber());
    if (shards > MAX_SHARDS) {
      reject(
          new Rejection.BadRequest("A shard key cannot have more than " + MAX_SHARDS + " shards"));
    }
    int replicas =
        Objects.requireNonNullElse(
            wanted.replicationFactor(), initial == null ? params.replicationFactor() : 1);
    var placement = wanted.placement();
    var pool =
        placement == null ? ReplicaPlacement.pool(replicas, known, alive, listeners) : placement;
    if (pool.isEmpty()) {
      reject(ShardKeyRules.emptyPlacement(wanted.key()));
    }
    for (var peer : pool) {
      if (!known.contains(peer)) {
        reject(new Rejection.BadRequest("Peer " + peer + " does not exist"));
      }
    }
    var dealt =
        ReplicaPlacement.assign(
            shards,
            replicas,
            ReplicaPlacement.withoutListeners(pool.stream().distinct().toList(), listeners),
            zone,
            seed);
    return new CreateShardKey(
        entry.name(),
        wanted.key(),
        List.copyOf(dealt.values()),
        Objects.requireNonNullElse(
            initial, known.size() == 1 ? ReplicaState.ACTIVE : ReplicaState.INITIALIZING),
        false,
        placement,
        wanted.replicationFactor());
  }

  private static void reject(Rejection rejection) {
    throw new RejectedException(rejection);
  }
}
