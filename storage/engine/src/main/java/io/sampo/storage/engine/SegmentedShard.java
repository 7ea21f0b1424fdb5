package io.sampo.storage.engine;

import io.sampo.storage.index.graph.GraphBuildParallelLoop;
import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.ScrubCursor;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.ExpiryCutoff;
import io.sampo.storage.model.HardwareUsageCounter.Counter;
import io.sampo.storage.model.IndexCheck;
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
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.VectorAudit;
import io.sampo.storage.segment.VectorIndexPolicy;
import io.sampo.storage.segment.write.DeletedKeys;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.LinkLender;
import io.sampo.storage.shard.ShardComponentMemoryUsage;
import io.sampo.storage.shard.ShardEngine;
import io.sampo.storage.shard.ShardInfo;
import io.sampo.storage.shard.ShardStats;
import io.sampo.storage.shard.ShardStatusAndSize;
import io.sampo.storage.shard.VectorRepair;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The storage engine of one shard replica. It applies operations to segments, and connects the
/// parts that flush, merge, index and repair them.
///
/// ## Terms
///
/// - The *appendable* segment takes new rows. When it is *sealed*, its rows stay as they are, and
///   it can get index files. Points and tombstones have separate sets of segments.
/// - A *retired* segment was replaced by a merge or dropped by a reset. The next flush deletes it,
///   and the {@link io.sampo.storage.io.Unmapper} frees its space after its last reader.
/// - The *view* is an immutable {@link ShardSearcher}. Reads use it, and so never wait.
/// - The *manifest* lists the files and their lengths at the last flush. A restart loads exactly
///   that, and the replica replays the later operations from its WAL.
/// - An *operation number* is a WAL position plus the manifest's {@linkplain Manifest#shift shift}.
///
/// ## States
///
/// | from | to | when |
/// |---|---|---|
/// | | Serving | {@link #open} |
/// | Serving | Failed | A write or an fsync fails, or a file other than an index is damaged. |
/// | Serving, Failed | Closed | {@link #close}, which does not flush |
///
/// A failed shard rejects operations and flushes, and stops merging, but its view stays readable.
/// Only opening the folder again leads back to Serving, because a failed operation may have left
/// half of its rows in the segments.
///
/// ## Steps of an operation
///
/// 1. Under the lock, the {@link OperationApplier} appends its rows. Readers do not see them yet.
/// 2. A new view shows all its changes at once, and the {@link ShardOptimizer} looks for a merge.
/// 3. Without the lock, the {@link ShardIndexMaintainer} moves indexes to files if memory is short.
/// 4. When the replica asks for a flush, the {@link ShardCommitter} makes it durable.
///
/// Any step that finds a damaged file tells the {@link ShardDamageHandler}.
///
/// ## Invariants
///
/// - Views are published and manifests are taken only under the lock of the {@link ShardState}, so
///   neither has half an operation. The exception is the view of an operation that overtakes one
///   that is {@linkplain #applyInParts applied in parts}. The lock is held until the last part.
/// - The manifest's operation is at most the view's, and neither ever decreases.
/// - No retired segment is in a new manifest, so a flush never deletes what a restart needs.
/// - Step 3 does not hold the lock, because it may write the index files of other shards.
/// - Step 1 may pause with the lock for other collections' turns. So the threads that flush and
///   configure all shards never wait for it: see {@link ShardState#runBetweenOperations}.
///
/// See `docs/contributing/engine.md` for segments, flushes and merges, and
/// `docs/contributing/protocols.md#writes` for how an operation gets here.
public final class SegmentedShard implements ShardEngine {
  private final EngineSettings settings;
  private final ShardWriter writer;
  private final ShardFlusher flusher;
  private final ShardState state;
  private final IndexBacklog backlog;
  private final OperationApplier applier;
  private final ShardOptimizer optimizer;
  private final ShardDamageHandler damageHandler;
  private final ShardCommitter committer;
  private final ShardCacheClient cache;
  private final ShardIndexMaintainer maintainer;

  /** The numbers of the segments whose {@link VectorAudit} has been started. */
  private final Set<Integer> audited = ConcurrentHashMap.newKeySet();

  private volatile ShardSchema schema;

  /** The WAL position whose number the unpublished parts of an operation have, or 0. */
  private long unfinished;

  private SegmentedShard(
      ShardWriter writer,
      ShardFlusher flusher,
      CollectionConfig config,
      EngineSettings settings,
      LinkLender.Finder lenders) {
    this.settings = settings;
    this.writer = writer;
    this.flusher = flusher;
    state = new ShardState(writer, flusher.durable().operation(), this::recover);
    schema = writer.shardSchema();
    backlog = new IndexBacklog(state, settings.memory(), this::reportIfDamaged);
    applier = new OperationApplier(writer, backlog);
    optimizer =
        new ShardOptimizer(state, settings, thresholds(config), lenders, new OptimizerOwner());
    damageHandler = new ShardDamageHandler(state, settings, optimizer, this::retryIndexes);
    committer = new ShardCommitter(state, flusher, optimizer, damageHandler);
    cache = new ShardCacheClient(settings, state, this::retryIndexes);
    maintainer =
        new ShardIndexMaintainer(state, settings, optimizer, committer, damageHandler, cache);
  }

  /**
   * Opens the shard in {@code folder}, or durably creates an empty one.
   *
   * @param config the collection's configuration; an existing shard retains its own vector schema
   * @throws StorageException {@code Corrupt} if a growing file differs from what was flushed, or a
   *     sealed one is too short or known to be damaged; index files are rebuilt instead
   */
  public static SegmentedShard open(Path folder, CollectionConfig config, EngineSettings settings) {
    return open(folder, config, settings, LinkLender.Finder.NONE);
  }

  /** Opens a shard that may borrow the links of its graphs from other replicas. */
  public static SegmentedShard open(
      Path folder, CollectionConfig config, EngineSettings settings, LinkLender.Finder lenders) {
    var files = ShardOpener.open(folder, config, settings);
    var shard = new SegmentedShard(files.writer(), files.flush(), config, settings, lenders);
    if (!files.isNew()) {
      shard.prepareFiles();
      shard.retryIndexes();
      shard.configure(config);
      shard.state.segments().forEach(Segment::forgetVerified);
      if (!shard.findLackingChecksums().isEmpty()) {
        shard.readInBackground(() -> shard.findLackingChecksums().forEach(AppendFile::verify));
      }
    }
    return shard;
  }

  private List<AppendFile> findLackingChecksums() {
    return ShardIntegrityChecker.lackingSectorChecksums(state.segments());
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
    readInBackground(() -> cache.sealed().forEach(view -> view.segment().updates().index()));
  }

  /** Has the segments of earlier releases checked in the background, and rebuilt if they fail. */
  private void startAudits() {
    for (var view : state.view().segments()) {
      var segment = view.segment();
      if (segment.indexCheck() == null && view.bound() > 0 && audited.add(segment.number())) {
        readInBackground(() ->
            state.view().segments().stream()
                .filter(now -> now.segment() == segment)
                .forEach(this::audit));
      }
    }
  }

  private void audit(SegmentView view) {
    var workers = new GraphBuildParallelLoop(Runnable::run, 1, state::isClosed);
    try {
      VectorAudit.run(
          view,
          workers,
          found -> state.runBetweenOperations(() -> writer.repairs().reportStored(List.of(found))));
    } catch (CancellationException _) {
      return; // the next opening starts again
    }
    state.runBetweenOperations(optimizer::wake);
    maintainer.startIfDue();
  }

  private void readInBackground(Runnable read) {
    cache.runInBackground(() -> {
      try {
        read.run();
      } catch (StorageException | InternalError e) {
        damageHandler.reportCauseOf(e);
      }
    });
  }

  /**
   * Lets the shard move its indexes to files whenever memory is scarce. Not for a shard that is
   * opened only to read a snapshot, whose files must not change.
   */
  public void enableSpilling() {
    maintainer.enableSpilling();
  }

  @Override
  public Optional<Rejection> apply(long logged, Stamp stamp, UpdateOperation update) {
    if (unfinished == 0) {
      return runOperation(() -> applyLocked(logged, stamp, update, true));
    }
    // A view's number must be below that of all later changes, so the operations swap numbers.
    long swapped = unfinished;
    unfinished = logged;
    return applyLocked(swapped, stamp, update, true);
  }

  @Override
  public Optional<Rejection> applyInParts(
      long logged,
      Stamp stamp,
      UpdateOperation whole,
      List<UpdateOperation> parts,
      Runnable between) {
    return runOperation(() -> {
      assert unfinished == 0 : "two operations are applied in parts";
      unfinished = logged;
      try {
        var rejections = new ArrayList<Rejection>();
        for (var part : parts.subList(0, parts.size() - 1)) {
          applyLocked(unfinished, stamp, part, false).ifPresent(rejections::add);
          between.run();
        }
        applyLocked(unfinished, stamp, parts.getLast(), true).ifPresent(rejections::add);
        return rejections.stream().findFirst();
      } finally {
        unfinished = 0;
      }
    });
  }

  private Optional<Rejection> runOperation(Supplier<Optional<Rejection>> operation) {
    var rejection = state.apply(operation);
    maintainer.relieveMemory();
    return rejection;
  }

  private Optional<Rejection> applyLocked(
      long logged, Stamp stamp, UpdateOperation update, boolean publishes) {
    try {
      long operation = logged + flusher.durable().shift();
      var earlier = state.failure();
      if (earlier != null) {
        throw new StorageException(earlier.failure(), earlier);
      }
      if (operation <= state.view().operation()) {
        return Optional.empty(); // already applied; an actor restart replays the WAL
      }
      var rejection = applier.apply(new LoggedOperation(operation, stamp, update));
      if (publishes) {
        publish(operation, update);
      }
      return rejection;
    } catch (RuntimeException | InternalError e) {
      throwIfStorageFailed(e);
      throw e;
    }
  }

  /** The replica skips an operation after any other exception, which damage must not cause. */
  private void throwIfStorageFailed(Throwable error) {
    var cause = damageHandler.failOperation(error);
    if (cause.isPresent()) {
      throw cause.get();
    }
  }

  private void publish(long operation, UpdateOperation update) {
    state.publish(operation);
    if (SchemaOperations.changesSchema(update)) {
      backlog.advance();
      schema = writer.shardSchema();
    }
    optimizer.wake();
  }

  @Override
  public void buildIndexesOn(Executor executor) {
    backlog.enable(executor);
  }

  @Override
  public boolean isBuildingIndexes() {
    return backlog.isBusy();
  }

  @Override
  public CompletableFuture<Void> whenIndexed(Predicate<JsonPath> fields) {
    return backlog.whenIndexed(fields);
  }

  /** Does nothing on a failed shard, whose tombstones are purged after it reopens. */
  @Override
  public void purgeTombstones(long hltBelow) {
    state.runLocked(() -> {
      try {
        if (!state.hasFailed() && writer.purgeTombstones(hltBelow, state.view().operation())) {
          writer.writeDeletions();
          state.publish();
          optimizer.wake();
        }
      } catch (RuntimeException | InternalError e) {
        damageHandler.failOperation(e).ifPresent(damageHandler::fail);
        throw e;
      }
    });
  }

  @Override
  public void revealUnindexed() {
    if (state.view().deferred() == 0) {
      return;
    }
    state.runLocked(() -> {
      if (!state.hasFailed()) {
        writer.points().deferral().reveal(writer.points().segments());
        state.publish();
      }
    });
  }

  @Override
  public void configure(CollectionConfig config) {
    state.runBetweenOperations(() -> {
      writer.indexing(new VectorIndexPolicy(config));
      state.publish();
      optimizer.configure(thresholds(config));
      cache.update();
    });
  }

  private MergeThresholds thresholds(CollectionConfig config) {
    return MergeThresholds.of(
        config.optimizers(),
        Runtime.getRuntime().availableProcessors(),
        Runtime.getRuntime().maxMemory(),
        ShardOptimizer.maxSegmentRows(settings.memory()));
  }

  @Override
  public CompletionStage<Void> vacuum() {
    return vacuum(List.of()).thenComposeAsync(_ -> vacuumPurgedKeys(), Thread::startVirtualThread);
  }

  private CompletionStage<Void> vacuum(List<Integer> segments) {
    var started = new CompletableFuture<CompletionStage<Void>>();
    state.runBetweenOperations(
        () -> started.completeAsync(() -> optimizer.vacuum(segments), Runnable::run));
    return started.thenCompose(done -> done);
  }

  /** A segment that was written before a key's deletion was purged shows that only in its rows. */
  private CompletionStage<Void> vacuumPurgedKeys() {
    var keys = state.callLocked(writer::purgedKeys);
    var segments = damageHandler.run(() -> state.read(view -> segmentsWith(keys, view)));
    return segments.isEmpty() ? CompletableFuture.completedStage(null) : vacuum(segments);
  }

  private static List<Integer> segmentsWith(DeletedKeys keys, ShardSearcher shard) {
    return shard.segments().stream()
        .filter(view -> keys.areIn(view.payloads(), view.bound()))
        .map(view -> view.segment().number())
        .toList();
  }

  @Override
  public void startIndexing() {
    state.runBetweenOperations(optimizer::startIndexing);
  }

  @Override
  public Optional<LinkLender> lender() {
    return Optional.of(new LocalLinkLender(state, optimizer, damageHandler));
  }

  @Override
  public void retryIndexes() {
    settings.cache().pollInlineCopies();
    damageHandler.expireVerifications();
    startAudits();
    maintainer.startIfDue();
  }

  @Override
  public CompletionStage<Long> flush(byte[] replicaState) {
    return committer.flush(replicaState);
  }

  @Override
  public CompletionStage<Path> freeze(Path folder, byte[] replicaState) {
    return committer.freeze(folder, replicaState);
  }

  @Override
  public void verifyBlock(String relativeFile, long offsetBytes) {
    committer.verifyBlock(relativeFile, offsetBytes);
  }

  @Override
  public long flushedOperation() {
    return flusher.durable().logged();
  }

  @Override
  public byte[] replicaState() {
    return flusher.durable().replicaState();
  }

  @Override
  public void onDamage(Consumer<StorageFailure> listener) {
    damageHandler.listen(listener);
  }

  @Override
  public void onRepair(Consumer<VectorRepair> listener) {
    state.runLocked(() -> writer.repairs().listen(listener));
  }

  @Override
  public boolean isDamaged() {
    return damageHandler.isDamaged();
  }

  private boolean recover(Throwable error) {
    return damageHandler.recover(error);
  }

  private void reportIfDamaged(StorageException failure) {
    damageHandler.report(failure);
  }

  /**
   * Verifies the manifest, the checksums of all files and the structure of the sealed segments.
   * Repairs the manifest and the indexes, and reports other damage to the {@linkplain #onDamage
   * listener}. Blocks.
   *
   * @throws StorageException if points are damaged or a file cannot be opened
   */
  void scrub(ScrubCursor cursor) {
    try {
      new ManifestFile(settings.disk(), folder()).readUncached();
    } catch (StorageException damage) {
      damage.throwUnlessDamage();
      state.runLocked(() -> {
        if (state.isServing()) {
          flusher.rewriteManifest(damage);
        }
      });
    }
    new ShardScrub(settings.disk(), folder(), flusher.durable(), cursor)
        .verifyOpen(state::segments, state::holdFiles, damageHandler::report);
  }

  @Override
  public ShardSearcher view() {
    return state.view();
  }

  @Override
  public ShardSchema schema() {
    return schema;
  }

  @Override
  public ShardInfo info() {
    return damageHandler.run(() -> state.read(this::collectInfo));
  }

  private ShardInfo collectInfo(ShardSearcher view) {
    var indexed = new LinkedHashMap<JsonPath, Long>();
    for (var segment : view.segments()) {
      SegmentStatsCollector.fieldIndexes(segment)
          .forEach((field, stats) -> indexed.merge(field, stats.points(), Long::sum));
    }
    return info(view, SegmentStatsCollector.indexedVectors(view.segments()), indexed);
  }

  @Override
  public ShardStatusAndSize summary() {
    return state.read(view -> info(view, 0, Map.of())).summary();
  }

  private ShardInfo info(ShardSearcher view, long indexedVectors, Map<JsonPath, Long> indexed) {
    var error = state.failure();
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
        payloadBytes,
        view.segments().stream()
            .map(one -> one.segment().indexCheck())
            .filter(Objects::nonNull)
            .reduce(IndexCheck.NONE, IndexCheck::plus));
  }

  @Override
  public Map<JsonPath, String> failedIndexes() {
    return writer.indexes().failures();
  }

  @Override
  public ShardStats stats() {
    return new ShardStats(
        optimizer.running(),
        optimizer.ended(),
        damageHandler.run(() -> state.read(SegmentStatsCollector::read)),
        ShardStats.Usage.from(writer.usage()::total),
        optimizer.report(),
        tombstones());
  }

  @Override
  public ShardStats.Tombstones tombstones() {
    return SegmentStatsCollector.tombstones(state.view());
  }

  @Override
  public long searchedBytes() {
    return writer.usage().total(Counter.CPU);
  }

  @Override
  public List<ShardComponentMemoryUsage> memoryUsage() {
    return state.read(ShardMemoryUsageCollector::read);
  }

  @Override
  public boolean isIdle() {
    return !state.hasFailed()
        && optimizer.isIdle()
        && flusher.isIdle()
        && state.view().deferred() == 0
        && !hasBackgroundTask()
        && !writer.indexes().hasFailures()
        && !maintainer.isDue();
  }

  private boolean hasBackgroundTask() {
    return maintainer.isBusy() || cache.isBusy() || backlog.isBusy();
  }

  @Override
  public boolean isPinned() {
    var view = state.view();
    return view.segments().stream()
        .anyMatch(one ->
            one.segment().isSealed()
                && SegmentPageCachePolicy.pins(one.indexing(), view.schema().fields()));
  }

  @Override
  public long earliestDatetime(ExpiryCutoff cutoff, Deadline deadline) {
    return state.read(shard ->
        shard.segments().stream()
            .mapToLong(view -> damageHandler.run(() -> view.earliestDatetime(cutoff, deadline)))
            .min()
            .orElse(Long.MAX_VALUE));
  }

  @Override
  public void unload() {
    close();
    if (!hasBackgroundTask()) {
      writer.unmapper().unmapShard();
    }
    retire();
  }

  @Override
  public void retire() {
    var view = state.view();
    long bytes =
        Stream.concat(view.segments().stream(), view.tombstones().stream())
            .mapToLong(one -> one.segment().diskBytes())
            .sum();
    writer.unmapper().retireShard(bytes);
  }

  boolean hasSealedSegments() {
    return state.segments().anyMatch(Segment::isSealed);
  }

  Path folder() {
    return writer.folder();
  }

  @Override
  public void close() {
    cache.close();
    maintainer.close();
    state.runLocked(() -> {
      state.markClosed();
      optimizer.close();
    });
    flusher.await(); // without the lock, which the end of a flush takes
    state.runLocked(writer::close);
  }

  private final class OptimizerOwner implements ShardOptimizer.Owner {

    @Override
    public void mergeFailed(StorageException failure) {
      reportIfDamaged(failure);
    }

    @Override
    public boolean mergeCrashed(Throwable error) {
      return damageHandler.reportCauseOf(error).isPresent();
    }

    @Override
    public void segmentsChanged() {
      state.publish();
      cache.update();
      committer.flushIfSegmentsRetired();
    }
  }
}
