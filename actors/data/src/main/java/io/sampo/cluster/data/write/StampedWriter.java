package io.sampo.cluster.data.write;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.data.routing.CollectionRouting;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.cluster.data.routing.replica.ShardWriteRequest;
import io.sampo.cluster.data.routing.write.PointsMovedException;
import io.sampo.runtime.Futures;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.operation.OperationSizeEstimator;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Writes another collection's operations and points to a local collection, with their own stamps.
 * The result depends neither on their order nor on repetitions. Methods block until every in-sync
 * replica has applied the points, and throw a {@link RejectedException} if that fails. Thread-safe.
 *
 * @param term the term of the standby's follower that writes; 0 for a writable collection
 */
public record StampedWriter(Catalog catalog, RoutingTable routes, long term) {
  /** The estimated size at which a shard's points are sent. */
  private static final long CHUNK_BYTES = 1 << 20;

  private static final int MAX_CHUNKS_IN_FLIGHT = 16;

  public StampedWriter(Catalog catalog, RoutingTable routes) {
    this(catalog, routes, 0);
  }

  /** Returns the writer for a standby's follower, whose writes end with its term. */
  public StampedWriter inTerm(long followerTerm) {
    return new StampedWriter(catalog, routes, followerTerm);
  }

  /**
   * Merges point states into one shard key. Their vectors are stored unchanged, so they must be in
   * the stored form already: normalized, if the distance is cosine.
   */
  public void merge(UUID collection, @Nullable ShardKey key, List<ReplicatedPoint> states) {
    var batch = begin(collection);
    batch.add(key, states);
    batch.finish();
  }

  /** Starts a series of merges, which may be for different shard keys. */
  public Batch begin(UUID collection) {
    return new Batch(
        catalog
            .state()
            .collection(collection)
            .map(entry -> routes.of(entry.name()))
            .filter(found -> found.entry().uuid().equals(collection))
            .orElseThrow(() -> RejectedException.notFound("The collection was deleted")));
  }

  private static final class Chunk {
    final List<ReplicatedPoint> points = new ArrayList<>();
    long bytes;
  }

  /** Collects states by shard. Not thread-safe. */
  public final class Batch {
    private final CollectionRouting target;
    private final Map<ShardId, Chunk> chunks = new LinkedHashMap<>();
    private final Queue<CompletableFuture<UpdateResult>> writing = new ArrayDeque<>();

    private Batch(CollectionRouting target) {
      this.target = target;
    }

    public void add(@Nullable ShardKey key, List<ReplicatedPoint> states) {
      if (states.isEmpty()) {
        return;
      }
      var ring = target.writer(key);
      for (var state : states) {
        var shard = ring.owner(state.id());
        var chunk = chunks.computeIfAbsent(shard, _ -> new Chunk());
        chunk.points.add(state);
        chunk.bytes +=
            OperationSizeEstimator.estimateBytes(new UpdateOperation.MergePoints(List.of(state)));
        if (chunk.bytes >= CHUNK_BYTES) {
          chunks.remove(shard);
          send(shard, new UpdateOperation.MergePoints(chunk.points));
        }
      }
    }

    /** Sends the remaining states, and waits until all are applied. */
    public void finish() {
      chunks.forEach((shard, chunk) -> send(shard, new UpdateOperation.MergePoints(chunk.points)));
      chunks.clear();
      awaitAllBut(0);
    }

    private void send(ShardId shard, UpdateOperation operation) {
      awaitAllBut(MAX_CHUNKS_IN_FLIGHT - 1);
      writing.add(
          target
              .router(shard)
              .write(
                  ShardWriteRequest.Mirrored.of(term, target.entry().ring(), operation),
                  WriteOptions.WAIT));
    }

    private void awaitAllBut(int left) {
      try {
        while (writing.size() > left) {
          writing.remove().join();
        }
      } catch (CompletionException e) {
        // A repetition must not overlap with this attempt.
        writing.forEach(write -> write.exceptionally(_ -> null).join());
        var cause = Futures.cause(e);
        throw cause instanceof RejectedException rejected
            ? rejected
            : RejectedException.shardUnavailable(
                cause instanceof PointsMovedException
                    ? "collection %s is being resharded, or its role has changed"
                        .formatted(target.entry().name())
                    : String.valueOf(cause.getMessage()));
      }
    }
  }
}
