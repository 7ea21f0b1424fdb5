package io.sampo.storage.search;

import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.index.graph.GraphSearchFilter;
import io.sampo.storage.index.graph.QuerySimilarityFunction;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.segment.scoring.SearchCostModel;
import java.lang.foreign.MemorySegment;
import java.util.function.IntPredicate;
import java.util.stream.DoubleStream;
import org.roaringbitmap.RoaringBitmap;

/**
 * Runs a discovery or context query on the graph of one segment, on one thread. Usually enough
 * points satisfy all pairs. A discovery query is then a search for its target that is filtered by
 * the pairs, and a context query scans for those with the highest ids. Otherwise, the query's own
 * score guides a wider search.
 */
final class ContextGraphSearch implements SegmentSearchStrategy {
  /** Widens a guided search, because the best rows lie at the edge of what the pairs allow. */
  private static final int EF_FACTOR = 2;

  /** The factor by which rows that fail a pair may widen the search for a target. */
  private static final int MAX_WIDENING = 12;

  /** A scan of this many rows per hit costs about as much as a narrow search of the graph. */
  private static final long PROBED_ROWS_PER_HIT = 32;

  /** Rows between deadline checks. */
  private static final int CHECK_EVERY = 256;

  private final RecommendTopKQuery query;
  private final ExampleSegment target;

  ContextGraphSearch(RecommendTopKQuery query, ExampleSegment target) {
    this.query = query;
    this.target = target;
  }

  @Override
  public long costNanos() {
    return costNanos(
        HnswSearchBeamWidth.among(wideEf(), target.accepted(), target.graph().linked()));
  }

  private int wideEf() {
    return (int) Math.min((long) EF_FACTOR * target.ef(), target.graph().linked());
  }

  private long costNanos(int width) {
    if (width > HnswSearchBeamWidth.MAX_EF) {
      return Long.MAX_VALUE;
    }
    long rows = Math.min((long) width * target.graph().settings().m(), target.graph().linked());
    long bytes = target.segment().vectors().averageBytes();
    return rows * SearchCostModel.RANDOM_ROW_NANOS
        + SearchCostModel.rows(rows * query.score().vectors().size(), bytes, true);
  }

  @Override
  public void search(int from, int to, TopHits hits, UsageCounter tally) {
    if (query.score().isContext()
        && target.fallback().searchHighestIds(PROBED_ROWS_PER_HIT * query.limit(), hits, tally)) {
      return;
    }
    var walk = new Walk(target.segment().matching(tally));
    boolean isDone =
        query.score().hasTarget()
            ? walk.searchTarget() || walk.guide()
            : !walk.findsPerfectHits() && walk.guide();
    tally.vectorsCompared(walk.comparedBytes());
    if (isDone) {
      target.offer(walk.best, hits);
    } else {
      target.fallback().search(0, target.fallback().size(), hits, tally);
    }
  }

  @Override
  public void describe(SegmentReport report) {
    target.describe(report);
  }

  /** Collects the best rows of one or two searches. */
  private final class Walk implements QuerySimilarityFunction {
    private final RecommendQueryRowScorer scorer =
        new RecommendQueryRowScorer(query, target.segment());
    private final float[] start =
        VectorField.dense(
            query.field().toQuery(query.score().vectors().get(query.score().start())));
    private final RoaringBitmap seen = new RoaringBitmap();
    private final TopHits best = query.newHits(target.segment().view());
    private final FilterMatchingRows matching;
    private long scored;

    Walk(FilterMatchingRows matching) {
      this.matching = matching;
    }

    /**
     * Searches for the target among the rows that satisfy all pairs. Returns true if that suffices.
     */
    boolean searchTarget() {
      float allPairs = query.score().maxScore() - 1;
      var scope =
          scope(
              row -> matching.matches(row) && score(row) > allPairs,
              target.ef(),
              MAX_WIDENING / target.accepted());
      // The score is coarser than the similarity, so only one more row can rule out a tie.
      var scores = DoubleStream.builder();
      GraphIndex.Hits hits =
          (row, _) -> {
            float score = score(row);
            scores.add(score);
            add(row, score);
          };
      return target.graph().search(start, target.ef(), scope, query.limit() + 1, hits)
          && isFull()
          && scores.build().anyMatch(score -> score < best.floor());
    }

    /** Returns true if a narrow search finds enough rows that satisfy all pairs. */
    boolean findsPerfectHits() {
      return searchByScore(query.limit(), this::add) && best.floor() >= query.score().maxScore();
    }

    /** Searches by the query's score. Returns true if it has reached enough matching rows. */
    boolean guide() {
      var found = query.newHits(target.segment().view());
      boolean isComplete = searchByScore(wideEf(), new GraphHits(found, 0));
      for (int i = 0; i < found.size(); i++) {
        add(found.row(i), found.score(i));
      }
      return isComplete && isFull();
    }

    private boolean searchByScore(int width, GraphIndex.Hits hits) {
      boolean isWhole =
          target.segment().plan().matchesAll()
              && target.segment().live() == target.segment().bound();
      double scanCost = (double) target.fallback().costNanos() / costNanos(width);
      var scope =
          isWhole
              ? GraphSearchFilter.ALL
              : scope(
                  matching::matches,
                  width,
                  HnswSearchBeamWidth.maxWidening(width, target.accepted(), scanCost));
      return target.graph().searchBy(start, this, width, scope, query.limit(), hits);
    }

    private static GraphSearchFilter scope(IntPredicate accepts, int width, double widening) {
      return new GraphSearchFilter(
          accepts, null, false, Math.min(widening, 2.0 * HnswSearchBeamWidth.MAX_EF / width));
    }

    private void add(int row, float score) {
      if (seen.checkedAdd(row)) {
        best.offer(score, 0, row);
      }
    }

    private boolean isFull() {
      return best.size() >= Math.min(query.limit(), target.segment().live());
    }

    @Override
    public float score(int row) {
      if (scored++ % CHECK_EVERY == 0) {
        query.deadline().check();
      }
      return scorer.score(row);
    }

    @Override
    public MemorySegment memory(int row) {
      return target.segment().vectors().memory(row);
    }

    long comparedBytes() {
      return scored * scorer.vectors() * scorer.bytes();
    }
  }
}
