package io.sampo.shard.replication;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** What all peers have agreed on about replicas, as far as this peer knows. Any thread. */
public interface AgreedReplicas {
  /** Number of the last agreement. */
  long index();

  /** Empty if there is no such shard. */
  Optional<AgreedShard> shard(ReplicaId id);

  /**
   * Which points belong to other shards than that one, before and after a resharding that goes on.
   */
  Predicate<PointId> foreign(ReplicaId id);

  /** The peers that have a replica of any shard of that collection to bring back. */
  Set<PeerId> recovering(UUID collection);

  /** Is called after every agreement, by the thread that makes it known. */
  void listen(Runnable changed);

  /** Completes when the condition holds; fails with a {@code TimeoutException}. */
  CompletionStage<Void> await(BooleanSupplier condition, Duration limit);
}
