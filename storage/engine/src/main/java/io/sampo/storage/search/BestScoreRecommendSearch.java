package io.sampo.storage.search;

import io.sampo.storage.index.graph.GraphSearchFilter;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.field.VectorField;
import org.roaringbitmap.RoaringBitmap;

/**
 * Runs a {@code best_score} recommendation on the graph of one segment, on one thread. Fetches more
 * and more neighbors of each positive example until no unseen row can score higher. Falls back to a
 * full scan if negative examples dominate too often.
 */
final class BestScoreRecommendSearch implements SegmentSearchStrategy {
  /** Factor by which the number of fetched neighbors grows per round. */
  private static final int GROWTH = 4;

  private final RecommendTopKQuery query;
  private final ExampleSegment target;

  BestScoreRecommendSearch(RecommendTopKQuery query, ExampleSegment target) {
    this.query = query;
    this.target = target;
  }

  @Override
  public long costNanos() {
    var graph = target.graph();
    return query.score().positives()
        * graph.costNanos(
            HnswSearchBeamWidth.among(target.ef(), target.accepted(), graph.linked()));
  }

  @Override
  public void search(int from, int to, TopHits hits, UsageCounter tally) {
    int wanted = Math.min(query.limit(), target.segment().live());
    int widest =
        target.ef() > HnswSearchBeamWidth.MAX_EF
            ? 0
            : Math.min(target.graph().linked() / GROWTH, HnswSearchBeamWidth.MAX_EF);
    for (long most = wanted + 1L; most <= widest; most *= GROWTH) {
      query.deadline().check();
      var round = new Round((int) most, tally);
      if (!round.isFull) {
        break;
      }
      if (round.isComplete(wanted)) {
        target.offer(round.best, hits);
        return;
      }
    }
    target.fallback().search(0, target.fallback().size(), hits, tally);
  }

  /** One round: fetches a fixed number of nearest rows for each positive example. */
  private final class Round {
    private final RoaringBitmap seen = new RoaringBitmap();
    private final RecommendQueryRowScorer scorer =
        new RecommendQueryRowScorer(query, target.segment());
    private final TopHits best;

    /** Upper bound on the similarity of any unseen row to a positive example. */
    private float bound = Float.NEGATIVE_INFINITY;

    /** False if the search around some example vector reached too few matching rows. */
    private boolean isFull = true;

    Round(int most, UsageCounter tally) {
      best = query.newHits(target.segment().view());
      var matching = target.segment().matching(tally);
      var positives = query.score().vectors().subList(0, query.score().positives());
      int width = Math.max(target.ef(), most);
      double scanCost =
          (double) target.fallback().costNanos()
              / (positives.size() * target.graph().costNanos(width));
      var scope =
          new GraphSearchFilter(
              matching::matches,
              null,
              false,
              HnswSearchBeamWidth.maxWidening(width, target.accepted(), scanCost));
      for (var positive : positives) {
        query.deadline().check();
        var last = new float[1];
        var found = new int[1];
        isFull &=
            target
                .graph()
                .search(
                    VectorField.dense(query.field().toQuery(positive)),
                    width,
                    scope,
                    most,
                    (row, similarity) -> {
                      last[0] = similarity;
                      found[0]++;
                      if (seen.checkedAdd(row)) {
                        best.offer(scorer.score(row), 0, row);
                      }
                    });
        isFull &= found[0] == most;
        bound = Math.max(bound, last[0]);
      }
      tally.vectorsCompared((long) width * positives.size() * scorer.bytes());
    }

    /** Returns true if no unseen row can enter the top hits, not even by a tie. */
    boolean isComplete(int wanted) {
      return best.size() >= wanted && best.floor() > RecommendScoreFunction.scaledSigmoid(bound);
    }
  }

  @Override
  public void describe(SegmentReport report) {
    target.describe(report);
  }
}
