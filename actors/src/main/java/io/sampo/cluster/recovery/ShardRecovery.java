package io.sampo.cluster.recovery;

import io.sampo.cluster.catalog.CatalogCommand.RecoverReplica;
import io.sampo.cluster.catalog.CollectionEntry;
import io.sampo.cluster.catalog.TransferPolicy;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * What is remembered of a shard, and which Dead replica is to be brought back next. Not
 * thread-safe.
 */
final class ShardRecovery {
  private final ShardId shard;
  private final Function<PeerId, Optional<Duration>> silence;
  private final Pauses pauses;
  private final DeadReplicas dead;

  /**
   * Remembers nothing yet.
   *
   * @param silence how long ago that peer was heard; empty if that is too long to count as alive
   */
  ShardRecovery(
      ShardId shard, Function<PeerId, Optional<Duration>> silence, LongSupplier nanoTime) {
    this.shard = shard;
    this.silence = silence;
    this.pauses = new Pauses(nanoTime);
    this.dead = new DeadReplicas(nanoTime);
  }

  /** Peers whose replica of that shard is not complete. */
  static Set<PeerId> incomplete(CollectionEntry entry, ShardId shard) {
    return entry.shards().getOrDefault(shard.value(), Map.of()).entrySet().stream()
        .filter(
            replica ->
                !replica.getValue().isActive() && replica.getValue() != ReplicaState.LISTENER)
        .map(replica -> new PeerId(replica.getKey()))
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Takes note of the shard's replicas as they are now. */
  void follow(CollectionEntry entry) {
    pauses.follow(incomplete(entry, shard));
    dead.follow(Set.copyOf(RecoveryRule.inState(entry, shard, ReplicaState.DEAD)));
  }

  /** What is to be asked of the coordinator now. */
  Optional<RecoverReplica> next(CollectionEntry entry, TransferPolicy policy) {
    return RecoveryRule.next(
        entry, shard, policy, peer -> silence.apply(peer).isPresent(), this::mayBegin);
  }

  private boolean mayBegin(PeerId to) {
    return pauses.isOver(to)
        && silence.apply(to).filter(since -> dead.wasSeenBefore(to, since)).isPresent();
  }

  /** The coordinator has begun with it. */
  void begun(RecoverReplica recover) {
    pauses.begun(recover.to());
  }
}
