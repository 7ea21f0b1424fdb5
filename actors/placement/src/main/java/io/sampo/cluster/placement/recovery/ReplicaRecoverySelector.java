package io.sampo.cluster.placement.recovery;

import io.sampo.cluster.control.catalog.CatalogCommand.RecoverReplica;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardTransferSettings;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/** Selects the next Dead replica of a shard to recover, and its source. */
final class ReplicaRecoverySelector {
  private ReplicaRecoverySelector() {}

  /**
   * Returns the recovery command to submit now, if any.
   *
   * @param alive tests whether a peer is reachable
   * @param mayBegin tests whether a transfer to a peer may start now
   * @param admit returns the settings under which a transfer from one peer to another may start
   */
  static Optional<RecoverReplica> next(
      CollectionEntry entry,
      ShardId shard,
      BiFunction<PeerId, PeerId, Optional<ShardTransferSettings>> admit,
      Predicate<PeerId> alive,
      Predicate<PeerId> mayBegin) {
    return inState(entry, shard, ReplicaState.DEAD).stream()
        .filter(alive.and(mayBegin))
        .flatMap(dead ->
            inState(entry, shard, ReplicaState.ACTIVE).stream()
                .filter(alive)
                .flatMap(from ->
                    admit
                        .apply(from, dead)
                        .map(policy -> new RecoverReplica(entry.uuid(), shard, from, dead, policy))
                        .stream()))
        .findFirst();
  }

  /**
   * Returns the peers whose replica is in state {@code wanted}, sorted by id. All in-sync states
   * count as equal.
   */
  static List<PeerId> inState(CollectionEntry entry, ShardId shard, ReplicaState wanted) {
    return entry.holders(shard, state -> state.isEquivalentTo(wanted)).toList();
  }
}
