package io.sampo.storage.engine;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.segment.EngineSettings;
import io.sampo.storage.segment.InstallMarker;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SegmentFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flushes a shard: fsyncs its files, then atomically replaces the manifest that records their valid
 * lengths. Flushes run one at a time on the flush executor.
 */
final class ShardFlusher {
  private static final Logger LOG = LoggerFactory.getLogger(ShardFlusher.class);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

  private final Path folder;
  private final EngineSettings settings;
  private volatile Manifest durable;
  private volatile CompletableFuture<Long> last = CompletableFuture.completedFuture(0L);

  /** The first failed fsync, which also fails the tasks that were queued behind it. */
  private volatile @Nullable StorageException lost;

  ShardFlusher(Path folder, EngineSettings settings, Manifest durable) {
    this.folder = folder;
    this.settings = settings;
    this.durable = durable;
  }

  /** Returns the last durable manifest, which a restart would load. */
  Manifest durable() {
    return durable;
  }

  /**
   * Starts a flush and returns the WAL position that it makes durable. Call under the shard's lock.
   *
   * @param retired segments absent from the manifest, which are deleted afterwards
   * @param onLost is told of a failed fsync. The on-disk state is then unknown, and a retry would
   *     falsely succeed because the OS has dropped the dirty pages
   * @param onFlushed runs on the flush executor once the manifest is durable and the retired
   *     segments are deleted
   */
  CompletableFuture<Long> start(
      Manifest manifest,
      List<Segment> segments,
      List<Segment> retired,
      Consumer<StorageException> onLost,
      Runnable onFlushed) {
    var cleanups = indexFileCleanups(manifest, segments);
    return enqueue(() -> {
      claimRoom();
      forceOrReport(segments, onLost);
      replace(manifest);
      cleanups.forEach(Runnable::run);
      retired.forEach(Segment::delete);
      onFlushed.run();
    });
  }

  /**
   * Returns actions that delete obsolete index files. A file is obsolete if neither the given
   * manifest nor a later one lists it.
   */
  private static List<Runnable> indexFileCleanups(Manifest manifest, List<Segment> segments) {
    var listed =
        manifest.allSegments().stream()
            .collect(Collectors.toMap(Manifest.SegmentEntry::number, Manifest.SegmentEntry::files));
    return segments.stream()
        .map(segment ->
            segment.indexFiles().cleanupAfter(Objects.requireNonNull(listed.get(segment.number()))))
        .toList();
  }

  /**
   * Fsyncs a manifest's files, and hard-links them into an empty directory before a later flush can
   * delete any. Call under the shard's lock.
   *
   * <p>An fsync of the links could not replace this one: Linux does not report a write error to a
   * descriptor that is opened after another has received it.
   */
  CompletableFuture<Long> link(
      Manifest manifest, List<Segment> segments, Path into, Consumer<StorageException> onLost) {
    return enqueue(() -> {
      claimRoom();
      forceOrReport(segments, onLost);
      HardLinkSnapshot.link(folder, manifest, into);
    });
  }

  /** Writes the durable manifest again, since its file is damaged. Call under the shard's lock. */
  void rewriteManifest(StorageException damage) {
    LOG.warn("Rewriting a manifest from memory: {}", damage.getMessage());
    var _ = enqueue(() -> replace(durable));
  }

  /** Runs a task after the earlier ones, and returns the WAL position that is durable then. */
  private CompletableFuture<Long> enqueue(Runnable task) {
    last =
        last.handleAsync(
            (_, _) -> {
              task.run();
              return durable.logged();
            },
            settings.flush());
    return last;
  }

  /** Returns true if no flush is running or queued. Thread-safe. */
  boolean isIdle() {
    return last.isDone();
  }

  /** Waits for the running flush, up to a timeout. */
  void await() {
    try {
      last.get(CLOSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException _) {
      // The flush's caller receives the error; the files are closed regardless.
    }
  }

  /** Synchronously fsyncs the segments' files and replaces the manifest. */
  void writeNow(Manifest manifest, List<Segment> segments) {
    force(segments);
    replace(manifest);
  }

  /** Frees ballast for a manifest. It is tried in any case, since a flush frees the WAL. */
  private void claimRoom() {
    var _ = settings.disk().budget(folder).room(DiskBudget.Use.DELETION);
  }

  private void forceOrReport(List<Segment> segments, Consumer<StorageException> onLost) {
    var before = lost;
    if (before != null) {
      throw new StorageException(before.failure(), before);
    }
    try {
      force(segments);
    } catch (StorageException e) {
      lost = e;
      onLost.accept(e);
      throw e;
    }
  }

  private static void force(List<Segment> segments) {
    for (var segment : segments) {
      segment.files().values().forEach(AppendFile::force);
      segment.fsyncDirectoryOnce();
    }
  }

  private void replace(Manifest manifest) {
    assert manifest.operation() >= durable.operation() : "flushes run out of order";
    new ManifestFile(settings.disk(), folder).write(manifest);
    durable = manifest;
  }

  /**
   * Deletes the segments and index files that the manifest does not list, left by a crash or a
   * merge.
   */
  static void deleteOrphans(Disk disk, Path folder, @Nullable Manifest manifest) {
    var named =
        manifest == null
            ? List.of()
            : manifest.allSegments().stream()
                .map(entry -> SegmentFiles.folder(folder, entry.number()))
                .collect(Collectors.toSet());
    InstallMarker.clear(disk, folder);
    for (var name : disk.list(folder)) {
      var path = folder.resolve(name);
      if (SegmentFiles.isSegment(name) && !named.contains(path)) {
        disk.delete(path);
      }
    }
    if (manifest != null) {
      manifest.allSegments().forEach(entry -> deleteOrphanIndexes(disk, folder, entry));
    }
  }

  private static void deleteOrphanIndexes(Disk disk, Path shard, Manifest.SegmentEntry entry) {
    var folder = SegmentFiles.folder(shard, entry.number());
    for (var name : disk.list(folder)) {
      if (SegmentFiles.isDerived(name) && !entry.files().extents().containsKey(name)) {
        disk.delete(folder.resolve(name));
      }
    }
  }
}
