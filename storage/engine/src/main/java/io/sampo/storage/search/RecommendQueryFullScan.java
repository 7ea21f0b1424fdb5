package io.sampo.storage.search;

import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.row.RowsSortedByPointId;
import io.sampo.storage.segment.scoring.SearchCostModel;
import org.jspecify.annotations.Nullable;

/**
 * Scores every row that passes the filter against all example vectors of a query. Higher ids win
 * ties, so a scan from the highest id down ends once its hits have the best possible score.
 */
final class RecommendQueryFullScan implements SegmentSearchStrategy {
  private static final int CHECK_EVERY = 1 << 8;
  private static final long PART_NANOS = 250_000;

  private final RecommendTopKQuery query;
  private final SearchedSegment segment;
  private final int @Nullable [] candidates;

  /** The order of the rows if there are no candidates. It is scanned backwards. */
  private final RowsSortedByPointId.Sorted order;

  private final boolean isInIdOrder;

  RecommendQueryFullScan(RecommendTopKQuery query, SearchedSegment segment) {
    this.query = query;
    this.segment = segment;
    var rows = segment.fewCandidates();
    candidates = rows == null ? null : rows.toArray();
    // The order of the ids costs random reads, which pay off only where the best score is common.
    var byId = segment.view().segment().order();
    isInIdOrder = byId.isSorted() || (candidates == null && query.score().isContext());
    order =
        isInIdOrder
            ? byId.upTo(segment.bound())
            : new RowsSortedByPointId.Sorted(segment.bound(), null);
  }

  @Override
  public int size() {
    return candidates == null ? order.count() : candidates.length;
  }

  @Override
  public int unitsPerTask() {
    return (int) Math.max(1, PART_NANOS / nanosPerRow());
  }

  @Override
  public long costNanos() {
    return size() * nanosPerRow();
  }

  private long nanosPerRow() {
    long vectors = Math.max(1, query.score().vectors().size());
    boolean isSequential = candidates == null && order.byId() == null;
    return 1 + vectors * SearchCostModel.rows(1, strideBytes(), isSequential);
  }

  private long strideBytes() {
    return segment.vectors().averageBytes();
  }

  @Override
  public void search(int from, int to, TopHits hits, UsageCounter tally) {
    var scorer = new RecommendQueryRowScorer(query, segment);
    var matching = segment.matching(tally);
    float maxScore = query.score().maxScore();
    long compared = 0;
    for (int i = from; i < to; i++) {
      if (i % CHECK_EVERY == 0) {
        query.deadline().check();
      }
      int place = size() - 1 - i;
      int row = candidates == null ? order.row(place) : candidates[place];
      if (row >= segment.bound()) {
        continue;
      }
      if (hits.floor() >= maxScore && !hits.admits(maxScore, segment.index(), row)) {
        if (isInIdOrder) {
          break;
        }
      } else if (segment.hasVector(row) && matching.matches(row)) {
        compared++;
        hits.offer(scorer.score(row), segment.index(), row);
      }
    }
    tally.vectorsCompared(compared * scorer.vectors() * scorer.bytes());
  }

  /** Adds the hits and returns true if the rows with the highest ids already decide the result. */
  boolean searchHighestIds(long rows, TopHits hits, UsageCounter tally) {
    if (!isInIdOrder) {
      return false;
    }
    var found = hits.another(query.limit());
    search(0, (int) Math.min(rows, size()), found, tally);
    boolean isDecided = found.floor() >= query.score().maxScore();
    if (isDecided) {
      hits.addAll(found);
    }
    return isDecided;
  }

  @Override
  public void describe(SegmentReport report) {
    report.add("examples_scan", segment);
  }
}
