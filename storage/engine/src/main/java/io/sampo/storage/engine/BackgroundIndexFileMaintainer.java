package io.sampo.storage.engine;

import io.sampo.runtime.Backoff;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.search.ShardSearcher;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SegmentView;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the id and payload index files of a shard's sealed segments in the background. It
 * writes missing files and applies the memory settings to the index files. Files are missing if a
 * segment was just sealed or comes from an earlier release. Used by one thread at a time, without
 * the shard's lock.
 */
final class BackgroundIndexFileMaintainer {
  private static final Logger LOG = LoggerFactory.getLogger(BackgroundIndexFileMaintainer.class);

  /**
   * Maximum retry delay after a failure to write index files, counted in maintenance runs. This is
   * about 20 minutes at the default flush interval.
   */
  private static final int MAX_BACKOFF_RUNS = 256;

  /**
   * Heap usage of indexes at which an idle appendable segment is sealed early. Smaller indexes stay
   * on the heap, because they are quick to rebuild at startup.
   */
  private static final long MIN_IDLE_HEAP_BYTES = 4L << 20;

  private static final Duration IDLE_TIME = Duration.ofSeconds(20);

  private final MemoryBudget budget;
  private final InstantSource clock;

  /**
   * The retry backoff of each segment whose index files could not be written, by segment number.
   */
  private final Map<Integer, Retry> backoffs = new HashMap<>();

  private long runs;
  private long lastOperation = -1;
  private Instant idleFrom = Instant.MAX;

  private record Retry(long delayRuns, long untilRun) {}

  BackgroundIndexFileMaintainer(MemoryBudget budget, InstantSource clock) {
    this.budget = budget;
    this.clock = clock;
  }

  /** Returns true if index files may need to be written, preloaded or pinned. Thread-safe. */
  static boolean isDue(ShardSearcher shard) {
    return hasLargeHeapIndexes(shard)
        || sealed(shard).stream()
            .anyMatch(view ->
                !view.segment().indexFiles().isComplete()
                    || !view.segment().indexFiles().hasMemoryModes(idMode(view)));
  }

  private static boolean hasLargeHeapIndexes(ShardSearcher shard) {
    return shard.segments().getLast().segment().indexes().neededHeapBytes() >= MIN_IDLE_HEAP_BYTES;
  }

  /**
   * Returns true if the appendable segment should be sealed to free heap: writes have paused and
   * its indexes are large. Returns true at most once per pause in writes.
   */
  boolean hasBecomeIdle(ShardSearcher shard) {
    if (!hasLargeHeapIndexes(shard)) {
      return false;
    }
    var now = clock.instant();
    if (shard.operation() != lastOperation) {
      lastOperation = shard.operation();
      idleFrom = now.plus(IDLE_TIME);
    }
    if (now.isBefore(idleFrom)) {
      return false;
    }
    idleFrom = Instant.MAX;
    return true;
  }

  /** Returns true if a sealed segment's files or check differ from the manifest's. Thread-safe. */
  static boolean hasChangedSince(Manifest manifest, ShardSearcher shard) {
    var listed = new HashMap<Integer, Manifest.SegmentEntry>();
    manifest.allSegments().forEach(entry -> listed.put(entry.number(), entry));
    return sealed(shard).stream()
        .map(SegmentView::segment)
        .anyMatch(segment -> {
          var entry = listed.get(segment.number());
          return entry == null
              || !segment.files().keySet().equals(entry.files().extents().keySet())
              || !Objects.equals(segment.settledCheck(), entry.check());
        });
  }

  /**
   * Writes the missing index files of sealed segments, and applies their page cache settings.
   *
   * @throws StorageException {@code Corrupt} if a segment is damaged
   */
  void run(ShardSearcher shard) {
    runs++;
    var views = sealed(shard);
    backoffs.keySet().retainAll(views.stream().map(view -> view.segment().number()).toList());
    for (var view : views) {
      try {
        completeWithBackoff(view.segment());
        view.segment().indexFiles().applyMemoryModes(idMode(view));
      } catch (CancellationException _) {
        // The segment was closed or its indexes changed. The next run continues.
      }
    }
  }

  private void completeWithBackoff(Segment segment) {
    var backoff = backoffs.get(segment.number());
    if ((backoff == null || runs >= backoff.untilRun) && !complete(segment, budget)) {
      long delay = Backoff.next(backoff == null ? 0 : backoff.delayRuns, 1, MAX_BACKOFF_RUNS);
      backoffs.put(segment.number(), new Retry(delay, runs + delay));
    }
  }

  /** Writes the missing index files of a sealed segment. Returns false if any is still missing. */
  static boolean complete(Segment segment, MemoryBudget budget) {
    var files = segment.indexFiles();
    try {
      if (!files.isComplete()) {
        files.complete(budget);
      }
    } catch (StorageException e) {
      if (e.isCorrupt()) {
        throw e;
      }
      LOG.warn("Cannot write an index file, will retry: {}", e.failure().describe());
    }
    return files.isComplete();
  }

  private static @Nullable Memory idMode(SegmentView view) {
    return view.indexing().config().params().idTracker();
  }

  private static List<SegmentView> sealed(ShardSearcher shard) {
    return Stream.concat(shard.segments().stream(), shard.tombstones().stream())
        .filter(view -> view.segment().isSealed())
        .toList();
  }
}
