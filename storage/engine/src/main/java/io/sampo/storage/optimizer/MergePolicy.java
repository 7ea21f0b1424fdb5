package io.sampo.storage.optimizer;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A pure function that picks the next segments to vacuum, index or merge. It ignores whether
 * optimization is enabled.
 */
public final class MergePolicy {
  /** Minimum segments per merge. With fewer, each new small segment would rewrite a large one. */
  private static final int MIN_MERGE_SEGMENTS = 3;

  /**
   * Minimum reclaimable bytes for vacuuming the appendable segment or a segment with few rows. This
   * keeps updates of a few points from constantly rewriting a small shard. An appendable segment
   * without live rows, such as one of purged tombstones, has nothing to rewrite.
   */
  private static final long MIN_RECLAIMED_BYTES = 4L << 20;

  /** Minimum reclaimable bytes for a vacuum on a full disk. */
  private static final long MIN_URGENT_BYTES = 64 << 10;

  private static final int MUCH_LARGER = 2;

  /**
   * Limits the bytes that are rewritten per byte of small segments or payload updates. A node that
   * is short of memory produces those often.
   */
  private static final int MAX_WRITE_AMPLIFICATION = 32;

  /** Minimum size of payload updates that are compacted because their indexes lack memory. */
  private static final long MIN_SPILLED_BYTES = 16 << 10;

  /** Bytes of metadata written per row when a segment's payloads are compacted. */
  private static final long ROW_BYTES = 72;

  /** Scanning this many rows costs about as much as searching a further graph. */
  private static final int SCANNED_ROWS_PER_GRAPH = 3_000;

  /** Merging a row, with its links and its inline copy, costs as much as scanning this many. */
  private static final long SCANS_PER_MERGED_ROW = 1_500;

  /** In a larger shard, a consolidation would keep the disk and a core busy for minutes. */
  private static final long MAX_CONSOLIDATED_BYTES = 512L << 20;

  private MergePolicy() {}

  /** Returns the most useful merge, if one is due. */
  public static Optional<MergeTask> next(
      List<MergeCandidateStats> segments, MergeThresholds thresholds) {
    return vacuum(segments, thresholds)
        .or(() -> payloads(segments, thresholds))
        .or(() -> index(segments, thresholds))
        .or(() -> rebuild(segments))
        .or(() -> merge(segments, thresholds));
  }

  /**
   * Predicts all due merges in order. The list is an estimate, because the output of one merge can
   * change which merge is chosen next.
   */
  public static List<MergeTask> all(
      List<MergeCandidateStats> segments, MergeThresholds thresholds) {
    var left = new ArrayList<>(segments);
    var all = new ArrayList<MergeTask>();
    for (var next = next(left, thresholds); next.isPresent(); next = next(left, thresholds)) {
      var rewrite = next.get();
      all.add(rewrite);
      left.removeIf(segment -> rewrite.segments().contains(segment.number()));
    }
    return all;
  }

  /** Estimates the disk space that a merge needs until its sources are deleted. */
  public static long neededBytes(MergeTask merge, List<MergeCandidateStats> segments) {
    return segments.stream()
        .filter(segment -> merge.segments().contains(segment.number()))
        .mapToLong(segment ->
            merge.reason() == MergeTask.Reason.PAYLOADS
                ? segment.updates().originalBytes()
                    + segment.updates().bytes()
                    + ROW_BYTES * segment.rows()
                : segment.rewrittenBytes())
        .sum();
  }

  /**
   * Plans the vacuum that frees the most on a full disk, among those that fit. It ignores the
   * thresholds, which assume that space is cheaper than a rewrite.
   */
  public static Optional<MergeTask> reclaim(List<MergeCandidateStats> segments, long roomBytes) {
    return segments.stream()
        .filter(segment -> segment.deadBytes() >= MIN_URGENT_BYTES)
        .filter(segment -> segment.deadBytes() * MAX_WRITE_AMPLIFICATION >= segment.liveBytes())
        .filter(segment -> segment.rewrittenBytes() <= roomBytes)
        .max(Comparator.comparingLong(MergeCandidateStats::deadBytes))
        .map(segment -> new MergeTask(MergeTask.Reason.VACUUM, List.of(segment.number())));
  }

  /**
   * Plans a merge of all segments, once searching the smaller ones has cost as much as that merge.
   * Whether or not the searches go on, the shard then spends at most twice what it had to.
   *
   * @param searches the number of searches since the shard's last write
   */
  public static Optional<MergeTask> consolidate(
      List<MergeCandidateStats> segments, MergeThresholds thresholds, long searches) {
    var sources = bySize(segments, segment -> segment.rows() > 0);
    long bytes = sources.stream().mapToLong(MergeCandidateStats::liveBytes).sum();
    long rows = sources.stream().mapToLong(MergeCandidateStats::liveRows).sum();
    long savedRows =
        sources.reversed().stream()
            .skip(1)
            .mapToLong(segment -> Math.min(segment.liveRows(), SCANNED_ROWS_PER_GRAPH))
            .sum();
    boolean isDue =
        thresholds.enabled()
            && thresholds.indexingBytes() > 0
            && thresholds.allows(bytes, rows)
            && bytes <= MAX_CONSOLIDATED_BYTES
            && searches * savedRows > SCANS_PER_MERGED_ROW * rows;
    var numbers = sources.stream().map(MergeCandidateStats::number).toList();
    return isDue ? Optional.of(new MergeTask(MergeTask.Reason.MERGE, numbers)) : Optional.empty();
  }

  private static Optional<MergeTask> vacuum(
      List<MergeCandidateStats> segments, MergeThresholds thresholds) {
    return segments.stream()
        .filter(segment -> isVacuumDue(segment, thresholds))
        .max(Comparator.comparingDouble(MergeCandidateStats::deadShare))
        .map(segment -> new MergeTask(MergeTask.Reason.VACUUM, List.of(segment.number())));
  }

  private static boolean isVacuumDue(MergeCandidateStats segment, MergeThresholds thresholds) {
    boolean savesSpace = segment.deadBytes() >= MIN_RECLAIMED_BYTES;
    if (savesSpace && segment.deadByteShare() > thresholds.deadShare()) {
      return true;
    }
    return segment.rows() >= thresholds.vacuumRows()
        && segment.deadShare() > thresholds.deadShare()
        && (savesSpace || !segment.appendable() || segment.liveRows() == 0);
  }

  /** Plans to compact a segment's payload updates, unless a due merge will do that anyway. */
  private static Optional<MergeTask> payloads(
      List<MergeCandidateStats> segments, MergeThresholds thresholds) {
    long indexingBytes = thresholds.indexingBytes();
    return segments.stream()
        .filter(segment -> hasManyUpdates(segment, thresholds) && !segment.outdated())
        .filter(segment -> indexingBytes == 0 || segment.unindexedBytes() < indexingBytes)
        .max(Comparator.comparingLong(segment -> segment.updates().bytes()))
        .map(segment -> new MergeTask(MergeTask.Reason.PAYLOADS, List.of(segment.number())));
  }

  private static boolean hasManyUpdates(MergeCandidateStats segment, MergeThresholds thresholds) {
    var updates = segment.updates();
    if (updates.lacksMemory()
        && updates.bytes()
            >= Math.max(MIN_SPILLED_BYTES, updates.originalBytes() / MAX_WRITE_AMPLIFICATION)) {
      return true;
    }
    double share = thresholds.deadShare();
    boolean savesSpace = updates.bytes() >= MIN_RECLAIMED_BYTES;
    if (savesSpace
        && updates.bytes() > share * (updates.originalBytes() + ROW_BYTES * segment.rows())) {
      return true;
    }
    return updates.count() >= thresholds.vacuumRows()
        && updates.count() > share * segment.rows()
        && (savesSpace || !segment.appendable());
  }

  /**
   * Plans a merge that builds one graph for all segments that are due for one. Other segments are
   * included unless they are much larger, even if a small vector of theirs has no graph yet. This
   * keeps the number of graphs low, while a row is rewritten only when its segment grows by half.
   */
  private static Optional<MergeTask> index(
      List<MergeCandidateStats> segments, MergeThresholds thresholds) {
    Predicate<MergeCandidateStats> isDue = s -> s.unindexedBytes() >= thresholds.indexingBytes();
    var due = bySize(segments, isDue);
    if (thresholds.indexingBytes() == 0 || due.isEmpty()) {
      return Optional.empty();
    }
    // Without a segment that is due, the output might get no graph, and the merge would repeat.
    var first = due.getLast();
    var chosen = new ArrayList<>(List.of(first.number()));
    long bytes = first.liveBytes();
    long rows = first.liveRows();
    for (var segment : due.reversed().subList(1, due.size())) {
      if (thresholds.allows(bytes + segment.liveBytes(), rows + segment.liveRows())) {
        chosen.add(segment.number());
        bytes += segment.liveBytes();
        rows += segment.liveRows();
      }
    }
    for (var segment :
        bySize(segments, isDue.negate().and(s -> !s.appendable() || s.unindexedBytes() > 0))) {
      if (segment.liveBytes() > MUCH_LARGER * bytes
          || !thresholds.allows(bytes + segment.liveBytes(), rows + segment.liveRows())) {
        break;
      }
      chosen.add(segment.number());
      bytes += segment.liveBytes();
      rows += segment.liveRows();
    }
    return Optional.of(new MergeTask(MergeTask.Reason.INDEX, chosen));
  }

  /** Plans a rebuild of the largest segment whose HNSW graph has outdated settings. */
  private static Optional<MergeTask> rebuild(List<MergeCandidateStats> segments) {
    return segments.stream()
        .filter(MergeCandidateStats::outdated)
        .max(Comparator.comparingLong(MergeCandidateStats::liveBytes))
        .map(segment -> new MergeTask(MergeTask.Reason.SETTINGS, List.of(segment.number())));
  }

  private static List<MergeCandidateStats> bySize(
      List<MergeCandidateStats> segments, Predicate<MergeCandidateStats> which) {
    return segments.stream()
        .filter(which)
        .sorted(Comparator.comparingLong(MergeCandidateStats::liveBytes))
        .toList();
  }

  private static Optional<MergeTask> merge(
      List<MergeCandidateStats> segments, MergeThresholds thresholds) {
    var surplus = segments.size() - thresholds.targetSegments();
    if (surplus <= 0) {
      return Optional.empty();
    }
    var smallestFirst = bySize(segments, segment -> !segment.appendable());
    var batch = new ArrayList<Integer>();
    long bytes = 0;
    long rows = 0;
    for (var segment : smallestFirst) {
      if (batch.size() >= MIN_MERGE_SEGMENTS - 1
          && segment.liveBytes() > Math.max(MIN_RECLAIMED_BYTES, MAX_WRITE_AMPLIFICATION * bytes)) {
        break;
      }
      bytes += segment.liveBytes();
      rows += segment.liveRows();
      var isEnough = batch.size() >= MIN_MERGE_SEGMENTS && batch.size() > surplus;
      if (isEnough || !thresholds.allows(bytes, rows)) {
        break;
      }
      batch.add(segment.number());
    }
    return batch.size() < MIN_MERGE_SEGMENTS
        ? Optional.empty()
        : Optional.of(new MergeTask(MergeTask.Reason.MERGE, batch));
  }
}
