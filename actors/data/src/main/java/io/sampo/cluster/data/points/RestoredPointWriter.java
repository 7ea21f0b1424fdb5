package io.sampo.cluster.data.points;

import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.ring.HashRing;
import io.sampo.cluster.data.collection.CatalogBackedCollectionsApi;
import io.sampo.cluster.data.routing.RoutingTable;
import io.sampo.cluster.data.routing.ShardRouter;
import io.sampo.cluster.data.routing.replica.ShardWriteRequest;
import io.sampo.cluster.data.write.WriteVisibilityWaiter;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.codec.ReceiptCodec;
import io.sampo.shard.codec.ReplicaStateCodec;
import io.sampo.shard.model.Receipt;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.LocalShardReader;
import io.sampo.storage.shard.ResultHeapSizeEstimator;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardReader;
import io.sampo.storage.vector.CosinePreimage;
import io.sampo.storage.vector.DenseVectorEncoding;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Restores shards from snapshot data through ordinary logged, replicated writes. Concurrent readers
 * see either the old or the restored version of a point; the point is never temporarily missing.
 * Idempotent, so it can be repeated after a crash.
 *
 * @param guard runs before each batch
 */
public record RestoredPointWriter(
    CatalogBackedCollectionsApi collections,
    RoutingTable routes,
    Scheduler scheduler,
    Runnable guard) {
  /** Maximum number of points per read or write batch during a restore. */
  private static final int PAGE = 256;

  /** The heap size in bytes at which a batch of buffered points is written. */
  private static final long PAGE_BYTES = 2 << 20;

  /**
   * The maximum number of write batches in flight. With several, one batch is appended to the WAL
   * while replicas apply earlier ones.
   */
  private static final int MAX_PAGES_IN_FLIGHT = 4;

  private static final Duration PAGE_TIMEOUT = Duration.ofMinutes(1);

  public RestoredPointWriter(
      CatalogBackedCollectionsApi collections, RoutingTable routes, Scheduler scheduler) {
    this(collections, routes, scheduler, () -> {});
  }

  /** Returns a writer that runs {@code check} before each batch, and stops if that throws. */
  public RestoredPointWriter guardedBy(Runnable check) {
    return new RestoredPointWriter(collections, routes, scheduler, check);
  }

  /** Returns the command that creates a collection with a snapshot's configuration. */
  public CatalogCommand.CreateCollection creation(String collection, CollectionConfig config) {
    return collections.creation(collection, config);
  }

  /** Waits, for a limited time, until the new replicas of a collection have opened. */
  public CompletionStage<Void> awaitReplicas(CollectionEntry entry) {
    return collections.usable(entry.name(), entry.uuid(), MetadataCommandClient.DEFAULT_TIMEOUT);
  }

  /** Completes when a replica that is assigned to this peer has opened. */
  public CompletionStage<Void> awaitLocalReplica(ReplicaId id) {
    return collections.opened(id);
  }

  /** Creates a shard key that serves no client until the collection's restore has ended. */
  public CompletionStage<Boolean> createShardKey(String collection, NewShardKey key) {
    return collections.createShardKey(
        collection,
        key,
        null,
        command ->
            command instanceof CatalogCommand.CreateShardKey create ? create.byRestore() : command);
  }

  /** Yields true once reads show all points that the shards have now, or false at the timeout. */
  public CompletionStage<Boolean> awaitVisible(
      CollectionEntry entry, List<ShardId> shards, Duration timeout) {
    return new WriteVisibilityWaiter(routes, scheduler).awaitShards(entry, shards, timeout);
  }

  /** Creates or replaces a payload index, bypassing strict mode, and waits for completion. */
  public CompletionStage<UpdateResult> createFieldIndex(
      String collection, JsonPath field, FieldSchema schema) {
    return collections.putFieldIndex(collection, field, schema, WriteOptions.WAIT);
  }

  /** The points of a shard copy that {@code owned} accepts. */
  public record Source(LocalShardReader view, Predicate<PointId> owned) {}

  /**
   * Distributes the points of the sources over the shards by hash. Blocks.
   *
   * @param shards all shards of one shard key
   * @param skipped true for the shards that are left as they are
   * @param covered matches the ids whose points are deleted unless a source has them
   */
  public void fill(
      CollectionEntry entry,
      List<ShardId> shards,
      Predicate<ShardId> skipped,
      List<Source> from,
      Predicate<PointId> covered) {
    var sources =
        from.stream().map(source -> new Source(source.view().stored(), source.owned())).toList();
    var upserts = upserts(entry, shards, skipped);
    sources.forEach(source -> read(source, upserts));
    upserts.finish();
    for (var shard : shards) {
      if (!skipped.test(shard)) {
        removeOthers(
            entry,
            shard,
            ids ->
                Stream.concat(
                    ids.stream().filter(covered.negate()),
                    existing(sources, ids).filter(id -> upserts.ring.owner(id).equals(shard))));
      }
    }
  }

  /**
   * Deletes every point of the shard whose id does not match the predicate {@code kept}. Blocks.
   */
  public void retain(CollectionEntry entry, ShardId shard, Predicate<PointId> kept) {
    removeOthers(entry, shard, ids -> ids.stream().filter(kept));
  }

  /**
   * Starts a series of upserts.
   *
   * @param shards all shards of one shard key
   * @param skipped true for the shards whose points are to be discarded
   */
  public Upserts upserts(CollectionEntry entry, List<ShardId> shards, Predicate<ShardId> skipped) {
    return new Upserts(entry, new HashRing(shards), skipped);
  }

  /** Buffers restored points and upserts them to their shards in batches. Methods block. */
  public final class Upserts {
    private final CollectionEntry entry;
    private final HashRing ring;
    private final Predicate<ShardId> skipped;
    private final Map<ShardId, List<Point>> page = new HashMap<>();
    private final Queue<CompletableFuture<UpdateResult>> writing = new ArrayDeque<>();
    private final Map<String, DenseVectorEncoding> cosine = new HashMap<>();
    private long pageBytes;
    private long count;

    private Upserts(CollectionEntry entry, HashRing ring, Predicate<ShardId> skipped) {
      this.entry = entry;
      this.ring = ring;
      this.skipped = skipped;
      entry
          .config()
          .params()
          .vectors()
          .byName()
          .forEach((name, vector) -> {
            if (vector.distance() == Distance.COSINE) {
              cosine.put(name, DenseVectorEncoding.of(vector.datatype()));
            }
          });
    }

    /** Adds a point whose vectors are as they were stored. */
    public void add(Point point) {
      var shard = ring.owner(point.id());
      if (skipped.test(shard)) {
        return;
      }
      page.computeIfAbsent(shard, _ -> new ArrayList<>()).add(toWritten(point));
      pageBytes += ResultHeapSizeEstimator.of(point.payload(), point.vectors());
      if (++count % PAGE == 0 || pageBytes >= PAGE_BYTES) {
        send();
      }
    }

    private Point toWritten(Point stored) {
      var vectors = new LinkedHashMap<>(stored.vectors());
      cosine.forEach((name, encoding) ->
          vectors.computeIfPresent(name, (_, value) -> CosinePreimage.of(value, encoding)));
      return new Point(stored.id(), vectors, stored.payload());
    }

    /** Waits until all points are applied, and returns how many were written. */
    public long finish() {
      send();
      writing.forEach(CompletableFuture::join);
      return count;
    }

    private void send() {
      page.forEach((shard, points) -> {
        var upsert = new UpdateRequest.Upsert(points, UpdateRequest.UpdateMode.UPSERT, null, null);
        writing.add(update(routes.router(entry.replica(shard)), entry.ring(), upsert));
      });
      page.clear();
      pageBytes = 0;
      while (writing.size() >= MAX_PAGES_IN_FLIGHT) {
        writing.remove().join();
      }
    }
  }

  private static Point whole(PointRecord read) {
    return new Point(
        read.id(),
        Objects.requireNonNullElse(read.vectors(), Map.of()),
        Objects.requireNonNullElse(read.payload(), Payload.EMPTY));
  }

  private static void read(Source source, Upserts into) {
    @Nullable PointId next = null;
    do {
      var page = source.view().readSync(page(next, true), deadline());
      next = page.size() > PAGE ? page.getLast().id() : null;
      page.stream()
          .limit(PAGE)
          .filter(point -> source.owned().test(point.id()))
          .map(RestoredPointWriter::whole)
          .forEach(into::add);
    } while (next != null);
  }

  private static Stream<PointId> existing(List<Source> sources, List<PointId> ids) {
    var read = new ShardReadRequest.Retrieve(ids, PayloadSelector.NONE, VectorSelector.NONE);
    return sources.stream()
        .flatMap(source ->
            source.view().readSync(read, deadline()).stream()
                .map(PointRecord::id)
                .filter(source.owned()));
  }

  /**
   * Deletes unwanted points from a shard, one page at a time. {@code keep} receives the ids of each
   * page and returns those to retain.
   */
  private void removeOthers(
      CollectionEntry entry, ShardId shard, Function<List<PointId>, Stream<PointId>> keep) {
    var router = routes.router(entry.replica(shard));
    long ring = entry.ring();
    @Nullable PointId next = null;
    do {
      var page = storedIds(entry, router.view(), next);
      next = page.next();
      var ids = page.ids();
      var kept = keep.apply(ids).collect(Collectors.toSet());
      var others = ids.stream().filter(id -> !kept.contains(id)).toList();
      if (!others.isEmpty()) {
        update(router, ring, new UpdateRequest.Delete(new PointSelector.Ids(others), null)).join();
      }
    } while (next != null);
  }

  /** Some ids of a shard, and the position of the following ones. */
  private record IdPage(List<PointId> ids, @Nullable PointId next) {}

  /**
   * A scroll misses the points that have expired or wait for their index, which could appear later.
   * States include them, but also carry all vectors and payloads.
   */
  private static IdPage storedIds(CollectionEntry entry, ShardReader view, @Nullable PointId from) {
    if (entry.config().settings().expiry().isEmpty()
        && !Boolean.TRUE.equals(entry.config().optimizers().preventUnoptimized())) {
      var page = view.read(page(from, false), deadline()).toCompletableFuture().join();
      return new IdPage(
          page.stream().limit(PAGE).map(PointRecord::id).toList(),
          page.size() > PAGE ? page.getLast().id() : null);
    }
    var states =
        view.read(new ShardReadRequest.ReadPointStates(from, PAGE), deadline())
            .toCompletableFuture()
            .join();
    return new IdPage(
        states.stream().filter(state -> state.stamps().alive()).map(ReplicatedPoint::id).toList(),
        states.isEmpty() ? null : states.getLast().id());
  }

  private static ShardReadRequest.Scroll page(@Nullable PointId from, boolean whole) {
    return new ShardReadRequest.Scroll(
        from,
        PAGE + 1,
        Filter.ALL,
        whole ? PayloadSelector.ALL : PayloadSelector.NONE,
        whole ? VectorSelector.ALL : VectorSelector.NONE);
  }

  private CompletableFuture<UpdateResult> update(
      ShardRouter router, long ring, UpdateRequest part) {
    guard.run();
    return router.write(ShardWriteRequest.Points.of(part, ring, null), WriteOptions.WAIT);
  }

  /** Makes a shard forget its idempotency keys, because the restore may undo their updates. */
  public void forgetKeys(ReplicaId shard) {
    write(shard, List.of(Receipt.FORGET_KEYS));
  }

  /** Gives a shard the idempotency keys in the stored state of a replica. */
  public void restoreKeys(ReplicaId shard, byte[] replicaState) {
    var keyed =
        ReplicaStateCodec.receipts(replicaState).stream()
            .filter(receipt -> receipt.id().request().hasKey())
            .toList();
    if (!keyed.isEmpty()) {
      write(shard, keyed);
    }
  }

  private void write(ReplicaId shard, List<Receipt> receipts) {
    guard.run();
    var write = new ShardWriteRequest.Receipts(ReceiptCodec.write(receipts));
    routes.router(shard).write(write, WriteOptions.WAIT).join();
  }

  private static Deadline deadline() {
    return Deadline.in("restore", PAGE_TIMEOUT);
  }
}
