package io.sampo.storage.engine;

import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.ExpiryCutoff;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardSchema;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.operation.LoggedOperation;
import io.sampo.storage.operation.SchemaOperations;
import io.sampo.storage.optimizer.MergeThresholds;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.search.ShardSearcher;
import io.sampo.storage.segment.EngineSettings;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.VectorIndexPolicy;
import io.sampo.storage.segment.WritableSegmentSet;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardComponentMemoryUsage;
import io.sampo.storage.shard.ShardEngine;
import io.sampo.storage.shard.ShardInfo;
import io.sampo.storage.shard.ShardSnapshotFiles;
import io.sampo.storage.shard.ShardStats;
import io.sampo.storage.shard.ShardStatusAndSize;
import io.sampo.storage.shard.VectorRepair;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The shard engine: one appendable segment plus sealed ones. Reads never block; they use an
 * immutable {@link ShardSearcher} that the writer replaces after each operation.
 */
public final class SegmentedShard implements ShardEngine {
  /**
   * Guards segment changes. Held by operations, and briefly by flushes and merges. The lock is
   * fair, so that back-to-back operations cannot starve flushes and merges.
   */
  private final ReentrantLock writing = new ReentrantLock(true);

  private final ShardWriter writer;
  private final OperationApplier applier;
  private final ShardFlusher flush;
  private final ShardIntegrityChecker integrity;
  private final DamagedIndexFiles damagedIndexes;
  private final ShardOptimizer optimizer;
  private final BackgroundIndexFileMaintainer maintenance;
  private final ShardSpiller spiller;
  private final EngineSettings settings;
  private final AtomicBoolean retrying = new AtomicBoolean();

  private final ShardCacheClient cache;

  private final Consumer<StorageException> readFailures = this::reportIfDamaged;

  /** Guarded by {@link #writing}. */
  private final List<Consumer<StorageFailure>> damageListeners = new ArrayList<>();

  private volatile ShardSearcher current;
  private volatile ShardSchema schema;
  private volatile @Nullable StorageException failed;

  private SegmentedShard(
      ShardWriter writer,
      ShardFlusher flush,
      long operation,
      CollectionConfig config,
      EngineSettings settings) {
    this.writer = writer;
    this.flush = flush;
    integrity = new ShardIntegrityChecker(settings.disk(), writer.folder());
    damagedIndexes = new DamagedIndexFiles(settings.disk(), writer.folder());
    this.settings = settings;
    applier = new OperationApplier(writer);
    maintenance = new BackgroundIndexFileMaintainer(settings.memory(), settings.clock());
    current = writer.snapshot(operation, readFailures);
    schema = writer.shardSchema();
    optimizer =
        new ShardOptimizer(writing, writer, settings, thresholds(config), new OptimizerOwner());
    cache = new ShardCacheClient(settings, () -> current, this::retryIndexes);
    spiller = new ShardSpiller(writing, settings, new SpillOwner());
  }

  private MergeThresholds thresholds(CollectionConfig config) {
    return MergeThresholds.of(
        config.optimizers(),
        Runtime.getRuntime().availableProcessors(),
        Runtime.getRuntime().maxMemory(),
        ShardOptimizer.maxSegmentRows(settings.memory()));
  }

  /** Callbacks from the background optimizer, which run under the shard's lock. */
  private final class OptimizerOwner implements ShardOptimizer.Owner {
    @Override
    public boolean hasFailed() {
      return failed != null;
    }

    @Override
    public ShardSearcher view() {
      return current;
    }

    @Override
    public void mergeFailed(StorageException failure) {
      reportIfDamaged(failure);
    }

    @Override
    public void segmentsChanged() {
      current = writer.snapshot(current.operation(), readFailures);
      cache.update();
      var durable = flush.durable();
      if (!writer.retired().isEmpty() && current.operation() == durable.operation()) {
        // Flush now to delete the replaced segments' files, as no pending write will trigger it.
        startFlush(durable.replicaState());
      }
    }
  }

  private final class SpillOwner implements ShardSpiller.Owner {
    @Override
    public List<Segment> segments() {
      var retired = writer.retired().stream().filter(segment -> isServing() && segment.isSealed());
      return Stream.concat(SegmentedShard.this.segments(), retired).toList();
    }

    @Override
    public boolean isClosed() {
      return optimizer.isClosed();
    }

    @Override
    public void seal(Segment segment) {
      for (var group : writer.groups()) {
        if (!segment.isSealed() && group.segments().contains(segment)) {
          sealAppendable(group);
        }
      }
    }

    @Override
    public void spilled() {
      finishIndexMaintenance();
    }

    @Override
    public void spillFailed(StorageException failure) {
      reportIfDamaged(failure);
    }
  }

  private final class FlushOwner implements ShardFlusher.Owner {
    @Override
    public void lost(StorageException failure) {
      failed = failure;
    }

    @Override
    public void flushed(List<Segment> gone) {
      writing.lock();
      try {
        writer.released(gone);
        optimizer.resume();
      } finally {
        writing.unlock();
      }
    }
  }

  /**
   * Opens the shard in {@code folder}, or durably creates an empty one.
   *
   * @param config the collection's configuration; an existing shard retains its own vector schema
   * @throws StorageException {@code Corrupt} if a growing file differs from what was flushed, or a
   *     sealed one is too short or known to be damaged; index files are rebuilt instead
   */
  public static SegmentedShard open(Path folder, CollectionConfig config, EngineSettings settings) {
    var files = ShardOpener.open(folder, config, settings);
    var shard =
        new SegmentedShard(
            files.writer(), files.flush(), files.flush().durable().operation(), config, settings);
    if (!files.isNew()) {
      shard.prepareFiles();
      shard.retryIndexes();
      shard.configure(config);
    }
    return shard;
  }

  /**
   * Lets the shard move its indexes to files whenever memory is scarce. Not for a shard that is
   * opened only to read a snapshot, whose files must not change.
   */
  public void enableSpilling() {
    spiller.start();
    relieveMemory();
  }

  private void relieveMemory() {
    spiller.throttle();
    if (writer.indexes().hasFailures()) {
      spiller.recover();
    }
  }

  @Override
  public long flushedOperation() {
    return flush.durable().logged();
  }

  @Override
  public byte[] replicaState() {
    return flush.durable().replicaState();
  }

  @Override
  public Optional<Rejection> apply(long logged, Stamp stamp, UpdateOperation update) {
    var rejection = applyLocked(logged, stamp, update);
    relieveMemory();
    return rejection;
  }

  private Optional<Rejection> applyLocked(long logged, Stamp stamp, UpdateOperation update) {
    writing.lock();
    try {
      long operation = logged + flush.durable().shift();
      var before = failed;
      if (before != null) {
        throw new StorageException(before.failure(), before);
      }
      if (operation <= current.operation()) {
        return Optional.empty(); // already applied; an actor restart replays the WAL
      }
      var rejection = applier.apply(new LoggedOperation(operation, stamp, update));
      current = writer.snapshot(operation, readFailures);
      if (SchemaOperations.changesSchema(update)) {
        schema = writer.shardSchema();
      }
      optimizer.wake();
      return rejection;
    } catch (StorageException e) {
      reportIfDamaged(e);
      failed = e;
      throw e;
    } finally {
      writing.unlock();
    }
  }

  @Override
  public void purgeTombstones(long hltBelow) {
    writing.lock();
    try {
      if (failed != null) {
        // The shard has failed; its tombstones are purged after it reopens.
        return;
      }
      if (writer.purgeTombstones(hltBelow, current.operation())) {
        writer.writeDeletions();
        current = writer.snapshot(current.operation(), readFailures);
        optimizer.wake();
      }
    } catch (StorageException e) {
      failed = e;
      throw e;
    } finally {
      writing.unlock();
    }
  }

  @Override
  public CompletionStage<Void> vacuum() {
    writing.lock();
    try {
      return optimizer.vacuum();
    } finally {
      writing.unlock();
    }
  }

  @Override
  public ShardSearcher view() {
    return current;
  }

  @Override
  public ShardSchema schema() {
    return schema;
  }

  @Override
  public void onDamage(Consumer<StorageFailure> listener) {
    writing.lock();
    try {
      damageListeners.add(listener);
      var before = failed;
      if (before != null && before.failure() instanceof StorageFailure.Corrupt damage) {
        listener.accept(damage);
      }
    } finally {
      writing.unlock();
    }
  }

  @Override
  public void onRepair(Consumer<VectorRepair> listener) {
    writing.lock();
    try {
      writer.repairs().listen(listener);
    } finally {
      writing.unlock();
    }
  }

  /** Rebuilds a damaged index, and takes the shard out of service for any other damage. */
  private void reportIfDamaged(StorageException failure) {
    damagedIndexes
        .causeOf(failure.failure())
        .ifPresentOrElse(file -> discardIndex(file, failure), () -> failIfCorrupt(failure));
  }

  private void discardIndex(Path file, StorageException damage) {
    var owner = segments().filter(one -> one.place().folder().equals(file.getParent())).findAny();
    if (owner.isEmpty()) {
      return;
    }
    try {
      owner.get().indexFiles().discard(DamagedIndexFiles.name(file), damage);
    } catch (StorageException e) {
      failIfCorrupt(e);
      return;
    }
    writing.lock();
    try {
      optimizer.indexDiscarded(owner.get());
    } finally {
      writing.unlock();
    }
    retryIndexes();
  }

  private void failIfCorrupt(StorageException failure) {
    writing.lock();
    try {
      if (failure.failure() instanceof StorageFailure.Corrupt damage && isServing()) {
        failed = failure;
        integrity.mark(damage);
        damageListeners.forEach(listener -> listener.accept(damage));
      }
    } finally {
      writing.unlock();
    }
  }

  private boolean isServing() {
    return failed == null && !optimizer.isClosed();
  }

  /**
   * Verifies the checksums and the structure of all sealed segments. Rebuilds damaged indexes, and
   * reports other damage to the {@linkplain #onDamage listener}. Blocks.
   *
   * @param pace receives the size of each verified block, and returns false to stop
   * @throws StorageException if points are damaged or a file cannot be opened
   */
  void scrub(IntPredicate pace) {
    Consumer<StorageException> failures =
        failure -> {
          reportIfDamaged(failure);
          if (damagedIndexes.causeOf(failure.failure()).isEmpty()) {
            throw failure;
          }
        };
    if (ShardIntegrityChecker.scrub(this::segments, pace, failures)) {
      ShardIntegrityChecker.scrubStructure(this::segments, pace, failures);
    }
  }

  /** Returns the current segments, or none if the shard has failed or is closed. */
  private Stream<Segment> segments() {
    var view = current;
    return Stream.concat(view.segments().stream(), view.tombstones().stream())
        .filter(_ -> isServing())
        .map(SegmentView::segment);
  }

  @Override
  public ShardInfo info() {
    var view = current;
    var indexed = new LinkedHashMap<JsonPath, Long>();
    for (var segment : view.segments()) {
      for (var field : segment.indexes().schemas().keySet()) {
        indexed.merge(field, SegmentStatsCollector.points(segment, field), Long::sum);
      }
    }
    return info(view, SegmentStatsCollector.indexedVectors(view.segments()), indexed);
  }

  @Override
  public ShardStatusAndSize summary() {
    return info(current, 0, Map.of()).summary();
  }

  private ShardInfo info(ShardSearcher view, long indexedVectors, Map<JsonPath, Long> indexed) {
    var error = failed;
    var fault = error == null ? optimizer.error() : error.failure().describe();
    if (fault == null) {
      fault = failedIndexes().values().stream().findFirst().orElse(null);
    }
    long vectorBytes = 0;
    long payloadBytes = 0;
    for (var segment : view.segments()) {
      vectorBytes += SegmentStatsCollector.vectorBytes(segment);
      payloadBytes += SegmentStatsCollector.payloadBytes(segment);
    }
    return new ShardInfo(
        fault == null ? optimizer.status() : CollectionInfo.Status.RED,
        fault,
        view.pointCount(),
        indexedVectors,
        view.segments().size(),
        indexed,
        view.deferred(),
        vectorBytes,
        payloadBytes);
  }

  @Override
  public Map<JsonPath, String> failedIndexes() {
    return writer.indexes().failures();
  }

  @Override
  public void retryIndexes() {
    settings.cache().pollInlineCopies();
    if (!isMaintenanceDue() || !retrying.compareAndSet(false, true)) {
      return;
    }
    try {
      settings.background().execute(this::maintainIndexes);
    } catch (RejectedExecutionException _) {
      // The node is shutting down.
    }
  }

  private boolean isMaintenanceDue() {
    return writer.indexes().isRetryDue()
        || spiller.isRecoveryDue()
        || optimizer.isRetryDue()
        || BackgroundIndexFileMaintainer.isDue(current)
        || hasUnlistedFiles();
  }

  private void maintainIndexes() {
    try {
      if (isServing()) {
        if (maintenance.hasBecomeIdle(current)) {
          sealAppendable(writer.points());
        }
        spiller.recover();
        maintenance.run(current);
        finishIndexMaintenance();
      }
    } catch (StorageException e) {
      reportIfDamaged(e);
    } finally {
      retrying.set(false);
    }
  }

  private void sealAppendable(WritableSegmentSet group) {
    writing.lock();
    try {
      if (isServing()) {
        group.roll();
        current = writer.snapshot(current.operation(), readFailures);
        optimizer.wake();
      }
    } catch (StorageException e) {
      // A full disk is harmless here: no new segment was created, and the current one is intact.
      if (!(e.failure() instanceof StorageFailure.DiskFull)) {
        failed = e;
      }
    } finally {
      writing.unlock();
    }
  }

  private void finishIndexMaintenance() {
    writing.lock();
    try {
      if (isServing()) {
        writer.indexes().retry(writer.points().segments());
        cache.update(); // a segment may have been sealed, or have new index files
        if (optimizer.isRetryDue()) {
          optimizer.resume();
        }
        if (hasUnlistedFiles()) {
          startFlush(flush.durable().replicaState());
        }
      }
    } finally {
      writing.unlock();
    }
  }

  /**
   * Returns true if an extra flush is needed to record changed index files in the manifest. No
   * extra flush is needed if unflushed operations will trigger one anyway.
   */
  private boolean hasUnlistedFiles() {
    var durable = flush.durable();
    return flush.isIdle()
        && current.operation() == durable.operation()
        && BackgroundIndexFileMaintainer.hasChangedSince(durable, current);
  }

  @Override
  public ShardStats stats() {
    return new ShardStats(
        optimizer.running(),
        optimizer.ended(),
        SegmentStatsCollector.read(current),
        writer.usage().usage(),
        optimizer.report());
  }

  @Override
  public long searchedBytes() {
    return writer.usage().usage().vectorBytesCompared();
  }

  @Override
  public void revealUnindexed() {
    if (current.deferred() == 0) {
      return;
    }
    writing.lock();
    try {
      if (failed == null) {
        writer.points().deferral().reveal(writer.points().segments());
        current = writer.snapshot(current.operation(), readFailures);
      }
    } finally {
      writing.unlock();
    }
  }

  @Override
  public void configure(CollectionConfig config) {
    writing.lock();
    try {
      writer.indexing(new VectorIndexPolicy(config));
      current = writer.snapshot(current.operation(), readFailures);
      optimizer.configure(thresholds(config));
      cache.update();
    } finally {
      writing.unlock();
    }
  }

  /** Has the sealed segments of a shard that has just been opened loaded in the background. */
  private void prepareFiles() {
    var sealed = cache.sealed();
    if (sealed.isEmpty()) {
      return;
    }
    sealed.forEach(
        view -> SegmentPageCachePolicy.disableReadAhead(view.segment(), view.indexing()));
    cache.update();
    cache.runInBackground(() -> sealed.forEach(view -> view.segment().updates().index()));
  }

  @Override
  public CompletionStage<Long> flush(byte[] replicaState) {
    writing.lock();
    try {
      var before = failed;
      if (before != null) {
        return CompletableFuture.failedFuture(new StorageException(before.failure(), before));
      }
      writer.groups().forEach(WritableSegmentSet::releaseBuffers);
      return startFlush(replicaState);
    } finally {
      writing.unlock();
    }
  }

  @Override
  public CompletionStage<ShardSnapshotFiles> freeze(Path folder, byte[] replicaState) {
    writing.lock();
    try {
      var before = failed;
      if (before != null) {
        return CompletableFuture.failedFuture(new StorageException(before.failure(), before));
      }
      var manifest = writer.manifest(current.operation(), replicaState).frozen();
      // Verify on a thread of its own, because flushes of all shards share few threads.
      return flush
          .link(manifest, writer.segments(), folder, new FlushOwner())
          .thenApplyAsync(
              _ ->
                  HardLinkSnapshot.complete(
                      manifest,
                      folder,
                      (file, damage) -> discardIndex(writer.folder().resolve(file), damage)),
              Thread.ofVirtual()::start);
    } finally {
      writing.unlock();
    }
  }

  private CompletableFuture<Long> startFlush(byte[] replicaState) {
    return flush.start(
        writer.manifest(current.operation(), replicaState),
        writer.segments(),
        writer.retired(),
        new FlushOwner());
  }

  @Override
  public List<ShardComponentMemoryUsage> memoryUsage() {
    return ShardMemoryUsageCollector.read(current);
  }

  @Override
  public boolean isIdle() {
    return failed == null
        && optimizer.isIdle()
        && flush.isIdle()
        && current.deferred() == 0
        && !hasBackgroundTask()
        && !writer.indexes().hasFailures()
        && !isMaintenanceDue();
  }

  private boolean hasBackgroundTask() {
    return retrying.get() || cache.isBusy() || spiller.isBusy();
  }

  @Override
  public boolean isPinned() {
    var view = current;
    return view.segments().stream()
        .anyMatch(one ->
            one.segment().isSealed()
                && SegmentPageCachePolicy.pins(one.indexing(), view.schema().fields()));
  }

  @Override
  public long earliestDatetime(ExpiryCutoff cutoff, Deadline deadline) {
    return current.segments().stream()
        .mapToLong(view -> view.earliestDatetime(cutoff, deadline))
        .min()
        .orElse(Long.MAX_VALUE);
  }

  @Override
  public void unload() {
    close();
    if (!hasBackgroundTask()) { // otherwise the garbage collector unmaps the files
      settings.disk().unmap(folder());
    }
  }

  boolean hasSealedSegments() {
    return segments().anyMatch(Segment::isSealed);
  }

  Path folder() {
    return writer.folder();
  }

  @Override
  public void close() {
    cache.close();
    spiller.close();
    writing.lock();
    try {
      optimizer.close();
    } finally {
      writing.unlock();
    }
    flush.await();
    writing.lock();
    try {
      writer.close();
    } finally {
      writing.unlock();
    }
  }
}
