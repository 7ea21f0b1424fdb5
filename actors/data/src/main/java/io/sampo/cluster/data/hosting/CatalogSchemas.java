package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.port.SchemaSource;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.ShardSchema;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.VectorShape;
import io.sampo.storage.schema.VectorVersions;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/** Derives the schemas that local replicas must have from the catalog. Thread-safe. */
public final class CatalogSchemas implements SchemaSource {
  /** Enough for the collections that take writes. The cache is emptied when it is full. */
  private static final int MAX_CACHED = 4096;

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private record Cached(
      CollectionParams params, Map<String, FieldSchema> indexes, ShardSchema schema) {}

  private final Catalog catalog;
  private final BooleanSupplier isUpToDate;
  private final Scheduler scheduler;
  private final Map<UUID, Cached> cache = new ConcurrentHashMap<>();

  /** Whether vectors without versions are compared too. */
  private volatile boolean comparesAll;

  private volatile boolean closed;

  /**
   * Creates the source, which compares only vectors that have versions.
   *
   * @param isUpToDate true if this peer's catalog is current
   */
  public CatalogSchemas(Catalog catalog, BooleanSupplier isUpToDate, Scheduler scheduler) {
    this.catalog = catalog;
    this.isUpToDate = isUpToDate;
    this.scheduler = scheduler;
  }

  /**
   * Completes when the vectors that have no versions yet are compared too. That waits for a current
   * catalog: without a version, a replica cannot tell that a stored catalog is older than its own
   * vectors.
   */
  public CompletionStage<Void> startComparingAll() {
    var started = new CompletableFuture<Void>();
    poll(started);
    return started;
  }

  private void poll(CompletableFuture<Void> started) {
    if (isUpToDate.getAsBoolean()) {
      comparesAll = true;
      started.complete(null);
    } else if (!closed) {
      scheduler.pause(POLL_INTERVAL).thenRun(() -> poll(started));
    }
  }

  /** Stops waiting in {@link #startComparingAll}. */
  public void close() {
    closed = true;
  }

  @Override
  public Optional<ShardSchema> of(UUID collection) {
    return catalog.state().collection(collection).map(this::of);
  }

  private ShardSchema of(CollectionEntry entry) {
    var params = entry.config().params();
    var stored = entry.config().versions();
    var versions = comparesAll && !stored.hasChanges() ? VectorVersions.INITIAL : stored;
    var known = cache.get(entry.uuid());
    if (known != null
        && known.schema().versions().equals(versions)
        && known.params().equals(params)
        && known.indexes().equals(entry.indexes())) {
      return known.schema();
    }
    var indexes = new LinkedHashMap<JsonPath, FieldSchema>();
    new TreeMap<>(entry.indexes())
        .forEach((field, index) -> indexes.put(JsonPath.of(field), index));
    var schema = new ShardSchema(VectorShape.of(params), versions, indexes);
    if (cache.size() >= MAX_CACHED) {
      cache.clear();
    }
    cache.put(entry.uuid(), new Cached(params, entry.indexes(), schema));
    return schema;
  }
}
