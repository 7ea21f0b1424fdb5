package io.sampo.storage.optimizer;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Detects a bulk upload so that indexing can be postponed. HNSW graphs built during an upload would
 * be merged repeatedly, and each merge has to recompute graph links. Not thread-safe.
 */
public final class BulkUploadDetector {
  /** The write rate is measured over windows of at least this length. */
  public static final Duration WINDOW = Duration.ofSeconds(1);

  private static final long MIN_BYTES_PER_SECOND = 1L << 20;
  private static final Duration MAX_DELAY = Duration.ofMinutes(2);

  /**
   * Unindexed vector bytes at which indexing starts even during an upload. A quantized scan of this
   * much data takes about 8 ms, which several threads share.
   */
  private static final long MAX_UNINDEXED_BYTES = 2L << 30;

  private Instant windowStart = Instant.EPOCH;
  private long windowBytes;
  private boolean isUploading;
  private Instant delayStart = Instant.EPOCH;
  private int lastSegment = -1;
  private long lastSegmentBytes;

  /**
   * Records a write for measuring the upload rate.
   *
   * @param segment the number of the appendable segment
   * @param bytes the size of that segment after the write
   */
  public void written(int segment, long bytes) {
    windowBytes += segment == lastSegment ? bytes - lastSegmentBytes : bytes;
    lastSegment = segment;
    lastSegmentBytes = bytes;
  }

  /** Decides from the write rate whether an upload is running, once per measurement window. */
  public void tick(Instant now) {
    var elapsed = Duration.between(windowStart, now);
    if (elapsed.isNegative() || elapsed.compareTo(WINDOW) >= 0) {
      if (!isUploading) {
        delayStart = now;
      }
      isUploading =
          !elapsed.isNegative() && windowBytes * 1000 / elapsed.toMillis() >= MIN_BYTES_PER_SECOND;
      windowStart = now;
      windowBytes = 0;
    }
  }

  /**
   * Records the start of a merge. A merge that builds an index restarts the timer that limits how
   * long indexing may be postponed.
   */
  public void started(MergeTask task) {
    if (task.why() == MergeTask.Reason.INDEX) {
      delayStart = windowStart;
    }
  }

  /** Returns true if a merge should be postponed because a bulk upload is in progress. */
  public boolean delays(
      MergeTask task, List<MergeCandidateStats> segments, MergeThresholds thresholds) {
    var backlog = segments.stream().filter(segment -> segment.unindexedBytes() > 0).toList();
    long backlogBytes = backlog.stream().mapToLong(MergeCandidateStats::liveBytes).sum();
    // Never postpone the first graph. Until it exists, searches are exact scans that do not use
    // binary quantization.
    boolean hasGraph =
        segments.stream()
            .anyMatch(segment -> !segment.appendable() && segment.unindexedBytes() == 0);
    return isUploading
        && hasGraph
        && task.why() == MergeTask.Reason.INDEX
        && Duration.between(delayStart, windowStart).compareTo(MAX_DELAY) < 0
        && backlogBytes < Math.min(MAX_UNINDEXED_BYTES, thresholds.maxSegmentBytes());
  }
}
