package io.sampo.shard.actor;

import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.IndexCheck;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardSchema;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.VectorVersions;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.LocalShardReader;
import io.sampo.storage.shard.ShardEngine;
import io.sampo.storage.shard.ShardInfo;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardStats;
import io.sampo.storage.shard.ShardStats.Optimizations;
import io.sampo.storage.shard.ShardStats.Usage;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/** A fake shard engine that stores only point ids and can inject disk failures. */
public final class RecordingEngine implements ShardEngine {
  public final ConcurrentSkipListSet<PointId> ids = new ConcurrentSkipListSet<>();
  volatile long applied;
  int purges;
  public volatile long flushed;
  public volatile byte[] kept = new byte[0];
  public volatile boolean broken;
  volatile boolean flushFails;
  public volatile long bugAt = -1;
  public volatile @Nullable Error error;
  public volatile boolean closed;

  /** Returns the engine that reopening the same directory would give. */
  public RecordingEngine reopen() {
    var next = new RecordingEngine();
    next.ids.addAll(ids);
    next.applied = applied;
    next.flushed = flushed;
    next.bugAt = bugAt;
    next.kept = kept;
    return next;
  }

  @Override
  public long flushedOperation() {
    return flushed;
  }

  @Override
  public byte[] replicaState() {
    return kept;
  }

  @Override
  public Optional<Rejection> apply(long operation, Stamp stamp, UpdateOperation update) {
    if (operation <= applied) {
      return Optional.empty();
    }
    if (broken) {
      throw new StorageException(new StorageFailure.DiskFull(Path.of("segment"), 0));
    }
    var thrown = error;
    if (thrown != null) {
      error = null;
      throw thrown;
    }
    applied = operation;
    if (operation == bugAt) {
      throw new IllegalStateException("a bug");
    }
    return switch (update) {
      case UpdateOperation.Upsert(var points) -> {
        points.forEach(point -> ids.add(point.id()));
        yield Optional.empty();
      }
      case UpdateOperation.DeletePoints(var gone) -> {
        gone.forEach(ids::remove);
        yield Optional.empty();
      }
      default -> Optional.of(new Rejection.BadInput("not known here"));
    };
  }

  @Override
  public void purgeTombstones(long hltBelow) {
    purges++;
  }

  @Override
  public LocalShardReader view() {
    return new View(List.copyOf(ids));
  }

  @Override
  public ShardInfo info() {
    return new ShardInfo(
        CollectionInfo.Status.GREEN, null, ids.size(), 0, 1, Map.of(), 0, 0, 0, IndexCheck.NONE);
  }

  @Override
  public ShardStats stats() {
    return new ShardStats(0, Optimizations.NONE, List.of(), Usage.NONE);
  }

  @Override
  public ShardSchema schema() {
    return new ShardSchema(Map.of(), VectorVersions.NONE, Map.of());
  }

  @Override
  public void configure(CollectionConfig config) {}

  @Override
  public CompletionStage<Long> flush(byte[] replicaState) {
    if (flushFails) {
      return CompletableFuture.failedStage(
          new StorageException(new StorageFailure.DiskFull(Path.of("segment"), 0)));
    }
    flushed = applied;
    kept = replicaState;
    return CompletableFuture.completedStage(flushed);
  }

  @Override
  public CompletionStage<Path> freeze(Path folder, byte[] replicaState) {
    return CompletableFuture.completedStage(folder);
  }

  @Override
  public void close() {
    closed = true;
  }

  /** A view that supports only the reads needed to resolve an update. */
  private record View(List<PointId> all) implements LocalShardReader {
    @Override
    public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
      throw new IllegalStateException("not asked for");
    }

    @Override
    public <A> A readSync(ShardReadRequest.SingleThreaded<A> request, Deadline deadline) {
      if (request instanceof ShardReadRequest.MatchingIds) {
        return request.respond(all);
      }
      throw new IllegalStateException("not asked for");
    }
  }

  /** Returns the sorted numeric ids, for assertions. */
  public List<Long> numbers() {
    var sorted = new TreeMap<Long, Boolean>();
    ids.forEach(id -> sorted.put(((PointId.Num) id).value(), true));
    return List.copyOf(sorted.keySet());
  }
}
