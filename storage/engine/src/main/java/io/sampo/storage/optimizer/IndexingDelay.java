package io.sampo.storage.optimizer;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides whether a graph build that is due waits for more rows. Graphs that are built early are
/// merged later, which copies their rows and links many of them again. Not thread-safe.
///
/// The *backlog* is the segments that lack a graph. Searches scan its 1-bit codes. A build waits
/// for at most {@link #MAX_DELAY}, and only while more rows are to be expected:
///
/// - During an *upload*, of at least 1 MiB a second, it waits until the backlog fills a segment.
/// - During a *trickle*, which is slower but steady, it waits until one scan of the backlog costs
///   about as much as a search of a graph, or all its scans have cost as much as the build.
///
/// A shard's first graph waits only for an upload, and only until a search arrives, because a node
/// warms up its searches on a graph.
public final class IndexingDelay {
  /** The write rate is measured over windows of at least this length. */
  public static final Duration WINDOW = Duration.ofSeconds(1);

  private static final long MIN_UPLOAD_BYTES_PER_SECOND = 1L << 20;
  private static final Duration MAX_DELAY = Duration.ofMinutes(2);

  /** Writes are a trickle once they have gone on for this long, so a small load never waits. */
  private static final Duration MIN_TRICKLE = Duration.ofSeconds(10);

  /** A longer pause between writes ends a trickle. */
  private static final Duration MAX_PAUSE = Duration.ofSeconds(5);

  /**
   * Backlog at which indexing starts even during an upload. A quantized scan of this much data
   * takes about 8 ms, which several threads share.
   */
  private static final long MAX_UPLOAD_BACKLOG_BYTES = 2L << 30;

  /** The same for a trickle, in indexing thresholds: by default 27,000 rows of 384 dimensions. */
  private static final int MAX_TRICKLE_BACKLOG = 4;

  /** Linking a row takes about 100 microseconds, and scanning its code 10 nanoseconds. */
  private static final long SCANS_PER_BUILD = 10_000;

  private Instant windowStart = Instant.EPOCH;
  private long windowBytes;
  private int lastSegment = -1;
  private long lastSegmentBytes;
  private boolean isUploading;

  /** The end of the first and the last window with writes, among those without a long pause. */
  private Instant firstWrite = Instant.EPOCH;

  private Instant lastWrite = Instant.EPOCH;

  /** True if the last window with writes was an upload's, after which a pause means its end. */
  private boolean wasLastWriteUpload;

  /** Since when the due build has waited, or {@code null} if none is waiting. */
  private @Nullable Instant delayStart;

  /**
   * Records a write for measuring the rate.
   *
   * @param segment the number of the appendable segment
   * @param bytes the size of that segment after the write
   */
  public void written(int segment, long bytes) {
    windowBytes += segment == lastSegment ? bytes - lastSegmentBytes : bytes;
    lastSegment = segment;
    lastSegmentBytes = bytes;
  }

  /** Ends the window if it is over, or if the clock has stepped back. */
  public void tick(Instant now) {
    var elapsed = Duration.between(windowStart, now);
    if (elapsed.isNegative()) {
      isUploading = false;
      firstWrite = now;
      lastWrite = now;
    } else if (elapsed.compareTo(WINDOW) >= 0) {
      isUploading = windowBytes * 1000 / elapsed.toMillis() >= MIN_UPLOAD_BYTES_PER_SECOND;
      if (windowBytes > 0) {
        firstWrite = now.isAfter(lastWrite.plus(MAX_PAUSE)) ? now : firstWrite;
        lastWrite = now;
        wasLastWriteUpload = isUploading;
      }
    } else {
      return;
    }
    windowStart = now;
    windowBytes = 0;
  }

  /**
   * Returns true if a due merge should wait. Otherwise the caller must start it.
   *
   * @param scans how many searches have scanned the backlog
   */
  public boolean delays(
      MergeTask task, List<MergeCandidateStats> segments, MergeThresholds thresholds, long scans) {
    if (task.reason() != MergeTask.Reason.INDEX) {
      return false;
    }
    var since = delayStart == null ? windowStart : delayStart;
    boolean waits =
        windowStart.isBefore(since.plus(MAX_DELAY)) && isWorthWaiting(segments, thresholds, scans);
    delayStart = waits ? since : null;
    return waits;
  }

  /** Records that the due build starts without asking, so the next one may wait in full. */
  public void end() {
    delayStart = null;
  }

  private boolean isWorthWaiting(
      List<MergeCandidateStats> segments, MergeThresholds thresholds, long scans) {
    boolean isFirst =
        segments.stream().allMatch(each -> each.appendable() || each.unindexedBytes() > 0);
    if (isFirst && (scans > 0 || !isUploading)) {
      return false;
    }
    var backlog = segments.stream().filter(segment -> segment.unindexedBytes() > 0).toList();
    long bytes = backlog.stream().mapToLong(MergeCandidateStats::liveBytes).sum();
    long vectorBytes = backlog.stream().mapToLong(MergeCandidateStats::unindexedBytes).sum();
    return bytes < Math.min(MAX_UPLOAD_BACKLOG_BYTES, thresholds.maxSegmentBytes())
        && (isUploading
            || (isTrickling()
                && vectorBytes / MAX_TRICKLE_BACKLOG < thresholds.indexingBytes()
                && scans < SCANS_PER_BUILD));
  }

  private boolean isTrickling() {
    return !wasLastWriteUpload
        && !lastWrite.isBefore(firstWrite.plus(MIN_TRICKLE))
        && !windowStart.isAfter(lastWrite.plus(MAX_PAUSE));
  }
}
