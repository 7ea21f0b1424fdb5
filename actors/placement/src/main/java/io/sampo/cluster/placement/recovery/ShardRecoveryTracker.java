package io.sampo.cluster.placement.recovery;

import io.sampo.cluster.control.catalog.CatalogCommand.RecoverReplica;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardTransferSettings;
import io.sampo.cluster.control.membership.ConditionDurationTracker;
import io.sampo.runtime.Backoff;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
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
  private static final Backoff BACKOFF = Backoff.ofMillis(500, 30_000);

  private final ShardId shard;
  private final Function<PeerId, Optional<Duration>> silence;
  private final LongSupplier nanoTime;

  /** The recoveries that each replica has begun since it was last in sync. */
  private final Map<PeerId, Attempts> attempts = new HashMap<>();

  /**
   * Recovery starts only after a heartbeat that is newer than the replica's death, because a
   * crashed peer still counts as alive for a short time.
   */
  private final ConditionDurationTracker<PeerId> dead;

  private record Attempts(int count, long nextNanos) {}

  /**
   * Creates the state for a shard.
   *
   * @param silence returns the time since a peer's last heartbeat; empty if it is not alive
   */
  ShardRecoveryTracker(
      ShardId shard, Function<PeerId, Optional<Duration>> silence, LongSupplier nanoTime) {
    this.shard = shard;
    this.silence = silence;
    this.nanoTime = nanoTime;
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
    attempts.keySet().retainAll(incomplete(entry, shard));
    dead.follow(entry.holders(shard, ReplicaState.DEAD::equals).toList());
  }

  /**
   * Returns the recovery command to submit now, if any. Lower peer ids go first.
   *
   * @param admit returns the settings under which a transfer from one peer to another may start
   */
  Optional<RecoverReplica> next(
      CollectionEntry entry, BiFunction<PeerId, PeerId, Optional<ShardTransferSettings>> admit) {
    for (var to : entry.holders(shard, ReplicaState.DEAD::equals).filter(this::mayBegin).toList()) {
      for (var from : entry.holders(shard, ReplicaState::isActive).toList()) {
        var policy = silence.apply(from).flatMap(_ -> admit.apply(from, to));
        if (policy.isPresent()) {
          return Optional.of(new RecoverReplica(entry.uuid(), shard, from, to, policy.get()));
        }
      }
    }
    return Optional.empty();
  }

  private boolean mayBegin(PeerId to) {
    var last = attempts.get(to);
    return (last == null || last.nextNanos() - nanoTime.getAsLong() <= 0)
        && silence.apply(to).filter(since -> dead.exceeds(to, since)).isPresent();
  }

  /** Records that the coordinator has started the recovery, and doubles the backoff. */
  void started(RecoverReplica recover) {
    var last = attempts.get(recover.to());
    int count = last == null ? 1 : last.count() + 1;
    long nextNanos = nanoTime.getAsLong() + BACKOFF.after(count).toNanos();
    attempts.put(recover.to(), new Attempts(count, nextNanos));
  }
}
