package io.sampo.storage.salvage;

import io.sampo.runtime.Futures;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.operation.OperationSizeEstimator;
import io.sampo.storage.operation.SchemaOperations;
import io.sampo.storage.shard.ShardEngine;
import java.util.ArrayList;
import java.util.List;

/** Writes salvaged points and replayed operations to an empty shard. Not thread-safe; blocks. */
public final class ShardBuilder implements AutoCloseable {
  private static final long BATCH_BYTES = 4L << 20;

  private final ShardEngine engine;
  private final List<ReplicatedPoint> batch = new ArrayList<>();
  private long batchBytes;
  private long operation;
  private long latestHlt;

  /** Takes over the engine. Its points get versions above {@code lastVersion}. */
  public ShardBuilder(ShardEngine engine, long lastVersion) {
    this.engine = engine;
    operation = lastVersion;
  }

  /** Returns about how many bytes a point takes in an operation. */
  public static long sizeOf(ReplicatedPoint point) {
    return OperationSizeEstimator.estimateBytes(new UpdateOperation.MergePoints(List.of(point)));
  }

  public void add(ReplicatedPoint point) {
    batch.add(point);
    batchBytes += sizeOf(point);
    latestHlt = Math.max(latestHlt, point.stamps().latest().hlt());
    if (batchBytes >= BATCH_BYTES) {
      writeBatch();
    }
  }

  private void writeBatch() {
    if (batch.isEmpty()) {
      return;
    }
    var rejection =
        engine.apply(
            ++operation, Stamp.BEGINNING, new UpdateOperation.MergePoints(List.copyOf(batch)));
    RejectedException.throwIfPresent(rejection);
    batch.clear();
    batchBytes = 0;
  }

  /**
   * Applies a logged operation, unless it changes the schema, which is the present one already. It
   * may fail for unknown points, as it may have done at first.
   */
  public void replay(Stamp stamp, UpdateOperation update, long vectorVersion) {
    writeBatch();
    latestHlt = Math.max(latestHlt, stamp.hlt());
    if (!SchemaOperations.changesSchema(update)) {
      var _ =
          engine.apply(
              ++operation, stamp, SchemaOperations.migrate(update, vectorVersion, engine.schema()));
    }
  }

  /** Returns the latest hybrid logical time of all that has been written. */
  public long latestHlt() {
    return latestHlt;
  }

  /** Makes the shard durable, and returns the number of its points. */
  public long finish(byte[] replicaState) {
    writeBatch();
    engine.revealUnindexed();
    Futures.join(engine.flush(replicaState));
    return engine.info().points();
  }

  @Override
  public void close() {
    engine.close();
  }
}
