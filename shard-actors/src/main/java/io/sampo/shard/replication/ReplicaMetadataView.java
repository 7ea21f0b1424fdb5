package io.sampo.shard.replication;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** This peer's view of the replica metadata committed through Raft. Thread-safe. */
public interface ReplicaMetadataView {
  /** Returns the index of the last applied metadata change. */
  long index();

  /**
   * Returns a test of whether the metadata of the shard's collection has stayed as it is now. It
   * may report a change that did not happen, but misses none, even one that was undone.
   */
  default BooleanSupplier watch(ReplicaId id) {
    long start = index();
    return () -> index() == start;
  }

  /** Returns the shard's metadata, or empty if it does not exist. */
  Optional<CommittedShardMetadata> shard(ReplicaId id);

  /** Returns true if another peer has a replica of the shard. Much cheaper than {@link #shard}. */
  boolean hasOthers(ReplicaId id, PeerId self);

  /**
   * Returns a predicate that matches the point ids that this shard does not own. During resharding,
   * an id matches only if the shard owns it in neither the old nor the new hash ring.
   */
  Predicate<PointId> foreign(ReplicaId id);

  /**
   * Like {@link #foreign}, and also matches the ids that a resharding is deleting from the shard.
   */
  default Predicate<PointId> foreignOrLeaving(ReplicaId id) {
    return foreign(id);
  }

  /**
   * Returns a filter that matches the points that this shard does not own. Returns empty if the
   * collection was never resharded.
   */
  default Optional<Filter> foreignFilter(ReplicaId id) {
    return Optional.empty();
  }

  /**
   * Returns the hybrid logical time from which a collection that receives another one's operations
   * must keep its tombstones. Returns empty for any other collection.
   */
  default OptionalLong retainedFrom(UUID collection) {
    return OptionalLong.empty();
  }

  /** Returns the peers that have a replica of this collection awaiting recovery. */
  Set<PeerId> recovering(UUID collection);

  /** Returns the listener nodes of the cluster. */
  default Set<PeerId> listenerNodes() {
    return Set.of();
  }

  /** Adds a listener that is called after every metadata change, on the publishing thread. */
  void listen(Runnable changed);

  /** Completes when the condition holds; fails with a {@code TimeoutException}. */
  CompletionStage<Void> await(BooleanSupplier condition, Duration limit);
}
