package io.sampo.storage.engine;

import io.sampo.runtime.Futures;
import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.VerifyingInputStream;
import io.sampo.storage.search.ShardSearcher;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.write.WritableSegmentSet;
import io.sampo.storage.shard.ShardEngine;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes the manifests of an open shard under its lock, and has the {@link ShardFlusher} make them
 * durable without that lock: as the shard's commit point, or as a snapshot. Thread-safe.
 */
final class ShardCommitter {
  private final ShardState state;
  private final ShardWriter writer;
  private final ShardFlusher flusher;
  private final ShardOptimizer optimizer;
  private final ShardDamageHandler damageHandler;

  ShardCommitter(
      ShardState state,
      ShardFlusher flusher,
      ShardOptimizer optimizer,
      ShardDamageHandler damageHandler) {
    this.state = state;
    this.flusher = flusher;
    this.optimizer = optimizer;
    this.damageHandler = damageHandler;
    writer = state.writer();
  }

  /** Implements {@link ShardEngine#flush}. */
  CompletionStage<Long> flush(byte[] replicaState) {
    return unlessFailed(() -> {
      writer.groups().forEach(WritableSegmentSet::releaseBuffers);
      return startFlush(replicaState);
    });
  }

  /** Implements {@link ShardEngine#freeze}. */
  CompletionStage<Path> freeze(Path folder, byte[] replicaState) {
    return unlessFailed(() -> {
      var manifest = manifest(replicaState).frozen();
      // The links are verified on a thread of their own, because all shards share few flush
      // threads.
      return flusher
          .link(manifest, writer.segments(), folder, damageHandler::fail)
          .whenCompleteAsync((_, failure) -> reportIfDamaged(failure), Thread.ofVirtual()::start)
          .thenApplyAsync(
              _ -> HardLinkSnapshot.complete(manifest, folder, this::discardIndex),
              Thread.ofVirtual()::start);
    });
  }

  private void reportIfDamaged(@Nullable Throwable failure) {
    if (failure != null && Futures.cause(failure) instanceof StorageException e && e.isCorrupt()) {
      damageHandler.report(e);
    }
  }

  /** Implements {@link ShardEngine#verifyBlock}. */
  void verifyBlock(String relativeFile, long offsetBytes) {
    var path = writer.folder().resolve(relativeFile);
    var file = find(path);
    if (file.isEmpty()) {
      return;
    }
    try {
      VerifyingInputStream.verifyBlock(path, state.callLocked(file.get()::extent), offsetBytes);
    } catch (StorageException e) {
      if (find(path).equals(file)) { // otherwise a merge or a rebuild has deleted it meanwhile
        reportIfDamaged(e);
        throw e;
      }
    }
  }

  private Optional<AppendFile> find(Path path) {
    return state.callLocked(() ->
        writer.segments().stream()
            .flatMap(segment -> segment.files().values().stream())
            .filter(file -> file.path().equals(path))
            .findAny());
  }

  private void discardIndex(Path relativeFile, StorageException damage) {
    damageHandler.discardIndex(writer.folder().resolve(relativeFile), damage);
  }

  private <T> CompletionStage<T> unlessFailed(Supplier<CompletionStage<T>> action) {
    return state.callLocked(() -> {
      var earlier = state.failure();
      return earlier == null
          ? action.get()
          : CompletableFuture.failedFuture(new StorageException(earlier.failure(), earlier));
    });
  }

  /**
   * Flushes after a merge, so that the files of its sources are deleted. Unflushed operations make
   * that unnecessary, because the replica will flush them. Requires the lock.
   */
  void flushIfSegmentsRetired() {
    var durable = flusher.durable();
    if (!writer.retired().isEmpty() && containsAllOperations(durable)) {
      startFlush(durable.replicaState());
    }
  }

  /** Flushes if {@link #hasUnlistedFiles}. Requires the lock. */
  void flushIfFilesUnlisted() {
    if (hasUnlistedFiles()) {
      startFlush(flusher.durable().replicaState());
    }
  }

  /**
   * Returns true if index files differ from those in the manifest, and neither a running flush nor
   * an unflushed operation will lead to a new manifest.
   */
  boolean hasUnlistedFiles() {
    var durable = flusher.durable();
    return flusher.isIdle()
        && containsAllOperations(durable)
        && hasChangedSince(durable, state.view());
  }

  /** Returns true if a sealed segment's files or check differ from the manifest's. */
  private static boolean hasChangedSince(Manifest manifest, ShardSearcher shard) {
    var listed = new HashMap<Integer, Manifest.SegmentEntry>();
    manifest.allSegments().forEach(entry -> listed.put(entry.number(), entry));
    return ShardIndexMaintainer.sealed(shard).stream()
        .map(SegmentView::segment)
        .anyMatch(segment -> {
          var entry = listed.get(segment.number());
          return entry == null
              || !segment.files().keySet().equals(entry.files().extents().keySet())
              || !Objects.equals(segment.settledCheck(), entry.check());
        });
  }

  private boolean containsAllOperations(Manifest manifest) {
    return manifest.operation() == state.view().operation();
  }

  private CompletableFuture<Long> startFlush(byte[] replicaState) {
    var segments = writer.segments();
    var retired = writer.retired();
    assert Collections.disjoint(segments, retired) : "a flush would delete a segment that it lists";
    return flusher.start(
        manifest(replicaState), segments, retired, damageHandler::fail, () -> flushed(retired));
  }

  private Manifest manifest(byte[] replicaState) {
    assert state.lock().isHeldByCurrentThread() : "a manifest is taken without the lock";
    long operation = state.view().operation();
    assert flusher.durable().operation() <= operation : "the manifest is ahead of the view";
    return writer.manifest(operation, replicaState);
  }

  private void flushed(List<Segment> gone) {
    state.runBetweenOperations(() -> {
      writer.released(gone);
      optimizer.resume();
    });
  }
}
