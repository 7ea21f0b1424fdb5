package io.sampo.cluster.control.catalog;

import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Asks the replicas of some shards to report an {@linkplain ArrivalRules arrival} now. A resharding
 * waits for that before it switches reads, so that no catalog has the new ring without the means to
 * recognize a volume that lacks its points. One metadata key holds the latest request.
 *
 * @param index a catalog index from after the points have arrived
 */
public record ArrivalRequest(UUID collection, List<ShardId> shards, long index) {
  private static final String KEY = VolumeRules.PREFIX + "requested";

  /** Returns a peer's replicas that {@code after} asks for, if {@code before} has not done so. */
  public static List<ReplicaId> findNew(CatalogState before, CatalogState after, PeerId peer) {
    if (Objects.equals(before.keys().get(KEY), after.keys().get(KEY))) {
      return List.of();
    }
    return after.value(KEY, ArrivalRequest.class).stream()
        .flatMap(ArrivalRequest::replicas)
        .filter(id -> after.stateAt(peer, id).filter(ReplicaState::isActive).isPresent())
        .toList();
  }

  public CatalogCommand toCommand() {
    return new CatalogCommand.SetKey(KEY, CatalogCodec.text(this));
  }

  /** Returns true if every replica that is in sync has reported. */
  public boolean isAnsweredIn(CatalogState state) {
    return replicas()
        .filter(state::hasShard)
        .allMatch(id ->
            state
                .require(id)
                .holders(id.shard(), ReplicaState::isActive)
                .allMatch(peer -> Arrivals.reported(state, peer, id) > index));
  }

  private Stream<ReplicaId> replicas() {
    return shards.stream().map(shard -> new ReplicaId(collection, shard));
  }
}
