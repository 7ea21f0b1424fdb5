package io.sampo.shard.replication;

import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.ShardLeader;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.CollectionSettings;
import io.sampo.storage.schema.VectorsConfig;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** A test fixture: a shard with replicas on peers 1 to 3, and their committed states. */
final class ThreeReplicas implements ReplicaMetadataView {
  static final ReplicaId SHARD = new ReplicaId(new UUID(0, 1), new ShardId(0));
  static final PeerId SELF = new PeerId(1);
  static final PeerId OTHER = new PeerId(2);

  private record Agreement(long index, CommittedShardMetadata shard) {}

  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final AtomicInteger shardReads = new AtomicInteger();
  private final CollectionParams params;
  private volatile Agreement last;

  ThreeReplicas(ReplicaState... states) {
    this(1, states);
  }

  ThreeReplicas(int writeFactor, ReplicaState... states) {
    params =
        new CollectionParams(
            VectorsConfig.NONE,
            Map.of(),
            1,
            null,
            3,
            writeFactor,
            null,
            null,
            true,
            null,
            null,
            null,
            null);
    last = new Agreement(1, shard(states));
  }

  private CommittedShardMetadata shard(ReplicaState... states) {
    var replicas = Map.of(SELF, states[0], OTHER, states[1], new PeerId(3), states[2]);
    return new CommittedShardMetadata(
        "c",
        replicas,
        params,
        false,
        Set.of(),
        Set.of(),
        0,
        ShardLeader.NONE,
        CollectionSettings.DEFAULTS);
  }

  /** Commits the given replica states. */
  void agree(ReplicaState... states) {
    last = new Agreement(last.index() + 1, shard(states));
    listeners.forEach(Runnable::run);
  }

  /** Commits the shard's incarnation, leader and settings, and keeps the replica states. */
  void commit(long incarnation, ShardLeader leader, CollectionSettings settings) {
    var shard =
        new CommittedShardMetadata(
            "c",
            last.shard().replicas(),
            params,
            false,
            Set.of(),
            Set.of(),
            incarnation,
            leader,
            settings);
    last = new Agreement(last.index() + 1, shard);
    listeners.forEach(Runnable::run);
  }

  @Override
  public long index() {
    return last.index();
  }

  @Override
  public boolean hasOthers(ReplicaId id, PeerId self) {
    return id.equals(SHARD);
  }

  /** Returns how often {@link #shard(ReplicaId)} has been called. */
  int shardReads() {
    return shardReads.get();
  }

  @Override
  public Optional<CommittedShardMetadata> shard(ReplicaId id) {
    shardReads.incrementAndGet();
    return Optional.of(last.shard()).filter(_ -> id.equals(SHARD));
  }

  @Override
  public Predicate<PointId> foreign(ReplicaId id) {
    return _ -> false;
  }

  @Override
  public Set<PeerId> recovering(UUID collection) {
    return Set.of();
  }

  @Override
  public void listen(Runnable changed) {
    listeners.add(changed);
  }

  @Override
  public CompletionStage<Void> await(BooleanSupplier condition, Duration limit) {
    var met = new CompletableFuture<Void>();
    Runnable look =
        () -> {
          if (condition.getAsBoolean()) {
            met.complete(null);
          }
        };
    listeners.add(look);
    look.run();
    return met;
  }
}
