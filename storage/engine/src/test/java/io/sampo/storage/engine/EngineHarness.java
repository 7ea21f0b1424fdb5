package io.sampo.storage.engine;

import io.sampo.storage.io.Disk;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.memory.CacheLevel;
import io.sampo.storage.memory.MappedPart;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.memory.PageCache;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.SparseVectorParams;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.schema.WalConfig;
import io.sampo.storage.segment.EngineSettings;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.LinkLender;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A test harness for a shard engine. Everything runs on the test thread, and background work runs
 * only on request.
 */
public final class EngineHarness implements AutoCloseable {
  public static final Deadline LATE = Deadline.in("test", Duration.ofDays(1));
  public static final Instant NOW = Instant.ofEpochSecond(1_000_000);

  /** A seal size for large shards. They are mapped as in production, not in tiny chunks. */
  public static final long LARGE_SEGMENTS = 1L << 40;

  /** A graph that is quick to build, for tests that need an indexed segment but no graph search. */
  public static final HnswConfig CHEAP_GRAPH =
      new HnswConfig(null, 8L, null, null, null, null, null, null, null, null);

  private static final Executor HERE = Runnable::run;

  private final Path folder;
  private final CollectionConfig config;
  private final Queue<Runnable> background = new ConcurrentLinkedQueue<>();
  private final Queue<Runnable> reviews = new ArrayDeque<>();
  private long pageCacheBytes = Long.MAX_VALUE / 2;
  private long inlineRoomBytes = Long.MAX_VALUE;
  private final EngineSettings settings;
  private Executor searches = HERE;
  private LinkLender.Finder lenders = LinkLender.Finder.NONE;
  private SegmentedShard engine;
  private long operation;

  /** True while the closed engine, whose unflushed files get truncated, must not be read. */
  private boolean reopening;

  private Instant now = NOW;
  private Runnable duringRewrite = () -> {};
  private boolean isInRewriteHook;
  private final Queue<Runnable> atClockRead = new ConcurrentLinkedQueue<>();

  public EngineHarness(Path folder, CollectionConfig config, Disk disk, long sealBytes) {
    this(folder, config, disk, sealBytes, MemoryBudget.unlimited());
  }

  EngineHarness(
      Path folder, CollectionConfig config, Disk disk, long sealBytes, MemoryBudget memory) {
    this.folder = folder;
    this.config = config;
    settings =
        new EngineSettings(
            disk,
            task -> searches.execute(task),
            3,
            HERE,
            background::add,
            background::add,
            1,
            sealBytes == LARGE_SEGMENTS ? EngineSettings.DEFAULT_VECTOR_CHUNK_BYTES : 4096,
            sealBytes,
            () -> {
              if (engine != null && !reopening && engine.stats().runningOptimizations() > 0) {
                runRewriteHook();
              }
              Optional.ofNullable(atClockRead.poll()).ifPresent(Runnable::run);
              return now;
            },
            () -> false,
            memory,
            new PageCache(
                () -> pageCacheBytes,
                (_, _) -> inlineRoomBytes,
                reviews::add,
                () -> Duration.between(NOW, now).toNanos()),
            UUID::randomUUID,
            _ -> {});
    engine = SegmentedShard.open(folder, config, settings, () -> lenders.find());
    operation = engine.flushedOperation();
  }

  public EngineHarness(Path folder, CollectionConfig config) {
    this(folder, config, LocalDisk.INSTANCE, 1 << 20);
  }

  public static CollectionConfig config(VectorsConfig vectors) {
    return config(vectors, OptimizersConfig.DEFAULTS);
  }

  public static CollectionConfig config(VectorsConfig vectors, OptimizersConfig optimizers) {
    return config(vectors, Map.of(), optimizers);
  }

  public static CollectionConfig config(
      VectorsConfig vectors,
      Map<String, SparseVectorParams> sparseVectors,
      OptimizersConfig optimizers) {
    return new CollectionConfig(
        new CollectionParams(
            vectors, sparseVectors, 1, null, 1, 1, null, null, true, null, null, null, null),
        HnswConfig.DEFAULTS,
        optimizers,
        WalConfig.DEFAULTS,
        null,
        null,
        null,
        null);
  }

  public static CollectionConfig plain(int size, Distance distance) {
    return config(VectorsConfig.unnamed(VectorParams.of(size, distance)));
  }

  /** Sets the other replica from which later merges may borrow links. */
  void borrowFrom(LinkLender lender, boolean buildsFirst) {
    lenders = () -> Optional.of(new LinkLender.Choice(lender, buildsFirst));
  }

  /** Sets the executor for later searches. */
  public void searchOn(Executor executor) {
    searches = executor;
  }

  /**
   * Sets a hook that runs at each step of a merge: before rows are copied and before graphs are
   * built.
   */
  public void duringRewrites(Runnable action) {
    duringRewrite = action;
  }

  /** Runs an action when the engine next reads the clock, as each operation does under the lock. */
  void atNextClockRead(Runnable action) {
    atClockRead.add(action);
  }

  /** The hook's own writes read the clock too, which must not run it again. */
  private void runRewriteHook() {
    if (!isInRewriteHook) {
      isInRewriteHook = true;
      try {
        duringRewrite.run();
      } finally {
        isInRewriteHook = false;
      }
    }
  }

  /** Advances the test clock, which otherwise stands still. */
  void pass(Duration time) {
    now = now.plus(time);
  }

  public Path folder() {
    return folder;
  }

  public SegmentedShard engine() {
    return engine;
  }

  public long operation() {
    return operation;
  }

  EngineSettings settings() {
    return settings;
  }

  public Optional<Rejection> apply(UpdateOperation update) {
    return apply(stamp(operation + 1), update);
  }

  /** Returns a stamp that orders operations by their number. */
  public static Stamp stamp(long operation) {
    return new Stamp(new PeerId(7), 1, operation, operation << 16);
  }

  public Optional<Rejection> apply(Stamp stamp, UpdateOperation update) {
    operation++;
    return engine.apply(operation, stamp, update);
  }

  public long flush() {
    return engine
        .flush(Long.toString(operation).getBytes(java.nio.charset.StandardCharsets.UTF_8))
        .toCompletableFuture()
        .join();
  }

  /** Simulates a process crash: drops unflushed state and reopens the files as they are. */
  public void reopen() {
    background.clear();
    reopening = true;
    engine.close();
    engine = SegmentedShard.open(folder, config, settings, () -> lenders.find());
    reopening = false;
    operation = engine.flushedOperation();
  }

  /** Runs queued background tasks, including those that they schedule. */
  public void runBackground() {
    while (!background.isEmpty() || !reviews.isEmpty()) {
      (background.isEmpty() ? reviews : background).remove().run();
    }
  }

  /** Leaves the page cache just the room for this level of all segments. */
  public void limitPageCache(CacheLevel level) {
    limitPageCache(Long.MAX_VALUE / 2);
    limitPageCache(
        engine.view().segments().stream()
            .filter(view -> view.segment().isSealed())
            .flatMap(view -> SegmentPageCachePolicy.parts(view.segment(), view.indexing()).stream())
            .filter(part -> level.includes(part.level()) && part.mode() != MappedPart.Mode.COLD)
            .mapToLong(part -> part.memory().byteSize())
            .sum());
  }

  /** Sets the room of the page cache, and lets it notice that. */
  public void limitPageCache(long bytes) {
    pageCacheBytes = bytes;
    now = now.plusSeconds(2);
    settings.cache().poll();
    runBackground();
  }

  /** Sets the disk space for inline copies, which the shard finds without any read. */
  public void limitInlineCopies(long bytes) {
    inlineRoomBytes = bytes;
    now = now.plusSeconds(2);
    engine.retryIndexes();
    runBackground();
  }

  /** Unmaps the deleted files that have no reader, as a node does within seconds. */
  public void sweep() {
    var unmapper = engine.view().segments().getFirst().segment().place().unmapper();
    for (int i = 0; i < 5; i++) {
      unmapper.sweep();
    }
  }

  public Queue<Runnable> background() {
    return background;
  }

  public List<PointRecord> all() {
    return engine
        .view()
        .scroll(null, Integer.MAX_VALUE, Filter.ALL, PayloadSelector.ALL, VectorSelector.ALL, LATE);
  }

  public List<ScoredPoint> search(String using, float[] query, int limit) {
    return search(using, query, Filter.ALL, null, limit);
  }

  public List<ScoredPoint> search(
      String using, float[] query, Filter filter, @Nullable Float threshold, int limit) {
    return searching(using, query, filter, threshold, limit).join();
  }

  private CompletableFuture<List<ScoredPoint>> searching(
      String using, float[] query, Filter filter, @Nullable Float threshold, int limit) {
    return searching(
        new ShardVectorSearchRequest(
            using, new VectorValue.Dense(query), filter, SearchParams.DEFAULT, threshold, limit));
  }

  public List<ScoredPoint> search(String using, VectorValue query, Filter filter, int limit) {
    return searching(
            new ShardVectorSearchRequest(using, query, filter, SearchParams.DEFAULT, null, limit))
        .join();
  }

  /** Runs an exact search on the unnamed vector. */
  public CompletableFuture<List<ScoredPoint>> comparing(float[] query, int limit) {
    var exact = new SearchParams(null, true, false, null, null, null);
    return searching(
        new ShardVectorSearchRequest(
            "", new VectorValue.Dense(query), Filter.ALL, exact, null, limit));
  }

  public CompletableFuture<List<ScoredPoint>> searching(ShardVectorSearchRequest search) {
    return engine.view().search(search, LATE).toCompletableFuture();
  }

  @Override
  public void close() {
    engine.close();
  }
}
