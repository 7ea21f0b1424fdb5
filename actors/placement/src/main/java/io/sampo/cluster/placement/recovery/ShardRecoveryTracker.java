package io.sampo.cluster.placement.recovery;

import io.sampo.cluster.control.catalog.CatalogCommand.RecoverReplica;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardTransferSettings;
import io.sampo.cluster.control.membership.ConditionDurationTracker;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Tracks the Dead replicas of one shard and their retry backoff, and selects the next replica to
 * recover. Not thread-safe.
 */
final class ShardRecoveryTracker {
  private final ShardId shard;
  private final Function<PeerId, Optional<Duration>> silence;
  private final RecoveryBackoff pauses;

  /**
   * Recovery starts only after a heartbeat that is newer than the replica's death, because a
   * crashed peer still counts as alive for a short time.
   */
  private final ConditionDurationTracker<PeerId> dead;

  /**
   * Creates the state for a shard.
   *
   * @param silence returns the time since a peer's last heartbeat; empty if it is not alive
   */
  ShardRecoveryTracker(
      ShardId shard, Function<PeerId, Optional<Duration>> silence, LongSupplier nanoTime) {
    this.shard = shard;
    this.silence = silence;
    this.pauses = new RecoveryBackoff(nanoTime);
    this.dead = new ConditionDurationTracker<>(nanoTime);
  }

  /** Returns the peers whose replica is neither active nor a listener. */
  static Set<PeerId> incomplete(CollectionEntry entry, ShardId shard) {
    return entry
        .holders(shard, state -> !state.isActive() && state != ReplicaState.LISTENER)
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Records which replicas are Dead now, and resets the backoff of recovered ones. */
  void follow(CollectionEntry entry) {
    pauses.follow(incomplete(entry, shard));
    dead.follow(Set.copyOf(ReplicaRecoverySelector.inState(entry, shard, ReplicaState.DEAD)));
  }

  /** Returns the recovery command to submit now, if any. */
  Optional<RecoverReplica> next(
      CollectionEntry entry, BiFunction<PeerId, PeerId, Optional<ShardTransferSettings>> admit) {
    return ReplicaRecoverySelector.next(
        entry, shard, admit, peer -> silence.apply(peer).isPresent(), this::mayBegin);
  }

  private boolean mayBegin(PeerId to) {
    return pauses.isOver(to)
        && silence.apply(to).filter(since -> dead.exceeds(to, since)).isPresent();
  }

  /** Records that the coordinator has started the recovery. */
  void started(RecoverReplica recover) {
    pauses.started(recover.to());
  }
}
