package io.sampo.shard.actor;

import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.model.ReplicaEvent;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.WriteTerms;
import io.sampo.shard.port.RetainedWalReader;
import io.sampo.shard.wal.PendingUpdate;
import io.sampo.shard.wal.WalApplyWorker;
import io.sampo.shard.wal.WalDeltaReader;
import io.sampo.shard.wal.WriteBackpressure;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.schema.WalConfig;
import io.sampo.storage.shard.ShardEngine;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/** A replica without its actor. Its worker runs only when the test requests it. */
public final class ReplicaFixture {
  public static final ReplicaId ID = new ReplicaId(new UUID(7, 7), new ShardId(0));
  static final PeerId SELF = new PeerId(1);

  /** An Active replica whose only operation is that state change. */
  public static final ReplicaFsmState ACTIVE = ReplicaFsmState.NEW.after(1, ReplicaState.ACTIVE);

  final RecordingEngine engine = new RecordingEngine();
  final List<ReplicaId> lacking = new ArrayList<>();
  private final ArrayDeque<Runnable> work = new ArrayDeque<>();
  final LocalReplica replica = open(engine, work::add);

  /**
   * Returns a replica of another engine, whose bulk work goes to {@code bulk} unless it has
   * tenants.
   */
  LocalReplica open(ShardEngine other, Executor bulk) {
    return LocalReplica.opened(
        ID,
        other,
        new WalApplyWorker.Setup(Path.of("shard"), work::add, bulk, work::add, _ -> {}),
        new LocalReplica.Dependencies(
            new MissedWrites(),
            new NoHost(),
            new ReadPolicy(_ -> true, _ -> Optional.empty(), (_, view) -> view),
            _ -> Optional.empty(),
            new WriteBackpressure(MemoryBudget.unlimited(), SystemScheduler.INSTANCE),
            new WalDeltaReader(new NoHistory()),
            Runnable::run,
            SystemScheduler.INSTANCE));
  }

  /** Runs all queued worker tasks. */
  void work() {
    while (!work.isEmpty()) {
      work.removeFirst().run();
    }
  }

  static PendingUpdate update(ReplicaWriteRequest draft) {
    return PendingUpdate.of(draft, false, WriteTerms.NONE);
  }

  /** Returns an update that reports the given size. */
  static PendingUpdate large(long bytes) {
    return new PendingUpdate(
        upsert(1),
        false,
        WriteTerms.NONE,
        bytes,
        null,
        new CompletableFuture<>(),
        new CompletableFuture<>(),
        new CompletableFuture<>(),
        new CompletableFuture<>());
  }

  static ReplicaWriteRequest.Resolved upsert(long id) {
    return new ReplicaWriteRequest.Resolved(operation(id));
  }

  static ReplicaWriteRequest copied(int tick) {
    return new ReplicaWriteRequest.Copied(new Stamp(new PeerId(2), 5, tick, 9), operation(tick));
  }

  static UpdateOperation operation(long id) {
    return new UpdateOperation.Upsert(List.of(new Point(PointId.num(id), Map.of(), Payload.EMPTY)));
  }

  /** Returns the configuration of a collection without vectors. */
  public static CollectionConfig config() {
    return new CollectionConfig(
        new CollectionParams(
            VectorsConfig.NONE, Map.of(), 1, null, 1, 1, null, null, true, null, null, null, null),
        HnswConfig.DEFAULTS,
        OptimizersConfig.DEFAULTS,
        WalConfig.DEFAULTS,
        null,
        null,
        null,
        null);
  }

  /** An operation history that retains nothing. */
  public static final class NoHistory implements RetainedWalReader {
    @Override
    public long firstRetained(String persistenceId) {
      return Long.MAX_VALUE;
    }

    @Override
    public long lastLogged(String persistenceId) {
      return 0;
    }

    @Override
    public boolean read(String persistenceId, long from, long to, Predicate<ReplicaEvent> sink) {
      throw new AssertionError("there is none");
    }
  }

  private final class MissedWrites implements ReplicaListener {
    @Override
    public void opened(ReplicaId id) {}

    @Override
    public void logged(ReplicaId id) {}

    @Override
    public void missedWrite(ReplicaId id) {
      lacking.add(id);
    }

    @Override
    public void needed(ReplicaId id) {}

    @Override
    public void used() {}
  }

  /** The host of replicas that never close. */
  private static final class NoHost implements ReplicaHost {
    @Override
    public void open(ReplicaId id) {}

    @Override
    public void started(ReplicaId id) {}

    @Override
    public CompletionStage<Optional<Path>> freezeClosed(ReplicaId id, Path into) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
  }
}
