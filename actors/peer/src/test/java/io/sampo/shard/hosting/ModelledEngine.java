package io.sampo.shard.hosting;

import io.sampo.shard.codec.ReplicaStateCodec;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.IndexCheck;
import io.sampo.storage.model.PointRecord;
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
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A fake shard engine that applies WAL operations to {@link ModelledPoints}. */
final class ModelledEngine implements ShardEngine {
  private final ModelledDisk.Log log;
  private final ModelledPoints points;
  private final Map<Path, ModelledDisk.ReplicaImage> frozen = new HashMap<>();
  private final int installs;
  private long applied;
  private int folders;

  /** Opens the engine at the state of the last flush. */
  ModelledEngine(ModelledDisk.Log log) {
    this.log = log;
    this.installs = log.installs;
    this.points = log.flushed().points().copy();
    this.applied = log.flushed().state().lastOperation();
  }

  /** Returns an unused folder name for {@link #freeze}. */
  Path newFolder() {
    return Path.of("frozen-" + ++folders);
  }

  /** Removes and returns the snapshot that the files stand for. */
  ModelledDisk.ReplicaImage take(Path files) {
    return Objects.requireNonNull(frozen.remove(files));
  }

  ModelledPoints points() {
    return points;
  }

  @Override
  public Optional<Rejection> apply(long operation, Stamp stamp, UpdateOperation update) {
    if (operation <= applied) {
      return Optional.empty();
    }
    applied = operation;
    var missing = points.firstMissing(update);
    points.apply(stamp, update);
    return missing.map(Rejection.NotFound::point);
  }

  @Override
  public void purgeTombstones(long hltBelow) {
    points.forgetDeletions(hltBelow);
    log.points().forgetDeletions(hltBelow);
  }

  @Override
  public LocalShardReader view() {
    return new View();
  }

  @Override
  public long flushedOperation() {
    return log.flushed().state().lastOperation();
  }

  @Override
  public byte[] replicaState() {
    return ReplicaStateCodec.write(log.flushed().state());
  }

  @Override
  public ShardInfo info() {
    return new ShardInfo(
        CollectionInfo.Status.GREEN, null, 0, 0, 1, Map.of(), 0, 0, 0, IndexCheck.NONE);
  }

  @Override
  public ShardStats stats() {
    throw new UnsupportedOperationException();
  }

  @Override
  public ShardSchema schema() {
    return new ShardSchema(Map.of(), VectorVersions.NONE, Map.of());
  }

  @Override
  public void configure(CollectionConfig config) {}

  @Override
  public CompletionStage<Long> flush(byte[] replicaState) {
    if (installs == log.installs) { // a real engine is closed before its files are replaced
      log.flush(copy(replicaState));
    }
    return CompletableFuture.completedStage(flushedOperation());
  }

  @Override
  public CompletionStage<Path> freeze(Path folder, byte[] replicaState) {
    frozen.put(folder, copy(replicaState));
    return CompletableFuture.completedStage(folder);
  }

  private ModelledDisk.ReplicaImage copy(byte[] replicaState) {
    return new ModelledDisk.ReplicaImage(ReplicaStateCodec.read(replicaState), points.copy());
  }

  @Override
  public void close() {}

  private final class View implements LocalShardReader {
    @Override
    public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
      return CompletableFuture.completedStage(respond(request));
    }

    @Override
    public <A> A readSync(ShardReadRequest.SingleThreaded<A> request, Deadline deadline) {
      return respond(request);
    }

    private <A> A respond(ShardReadRequest<A> request) {
      if (request instanceof ShardReadRequest.ReadPointStates states) {
        return request.respond(points.after(states.after(), states.limit(), states.among()));
      }
      if (request instanceof ShardReadRequest.MatchingIds(var filter)) {
        return request.respond(points.matching(filter).stream().map(PointRecord::id).toList());
      }
      if (request instanceof ShardReadRequest.Count count) {
        return request.respond((long) points.matching(count.filter()).size());
      }
      if (request instanceof ShardReadRequest.Retrieve retrieve) {
        return request.respond(points.retrieve(retrieve.ids()));
      }
      if (request instanceof ShardReadRequest.ComputeDigest) {
        return request.respond(points.digest());
      }
      throw new IllegalArgumentException("not modelled: " + request);
    }
  }
}
