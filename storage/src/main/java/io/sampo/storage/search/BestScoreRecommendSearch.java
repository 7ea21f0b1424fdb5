package io.sampo.storage.search;

import io.sampo.storage.filter.FilterPlan;
import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.index.graph.GraphSearchFilter;
import io.sampo.storage.model.ProfileDetail;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.VectorField;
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
  private final SegmentView view;
  private final int segment;
  private final int slot;
  private final FilterPlan plan;
  private final GraphIndex graph;
  private final int ef;
  private final double accepted;
  private final SegmentSearchStrategy fallback;

  /**
   * Creates the search for one segment.
   *
   * @param segment index of the segment in the searched list, recorded in hits
   * @param ef graph search width for each example
   * @param accepted the estimated fraction of the rows that are live and match the filter
   * @param fallback the full scan to fall back to
   */
  BestScoreRecommendSearch(
      RecommendTopKQuery query,
      SegmentView view,
      int segment,
      FilterPlan plan,
      GraphIndex graph,
      int ef,
      double accepted,
      SegmentSearchStrategy fallback) {
    this.query = query;
    this.view = view;
    this.segment = segment;
    slot = view.slot(query.field());
    this.plan = plan;
    this.graph = graph;
    this.ef = ef;
    this.accepted = accepted;
    this.fallback = fallback;
  }

  @Override
  public int size() {
    return 1;
  }

  @Override
  public int unitsPerTask() {
    return 1;
  }

  @Override
  public long costNanos() {
    return query.score().positives()
        * graph.costNanos(HnswSearchBeamWidth.among(ef, accepted, graph.linked()));
  }

  @Override
  public void search(int from, int to, TopHits hits, UsageCounter tally) {
    int wanted = Math.min(query.limit(), view.live());
    int widest =
        ef > HnswSearchBeamWidth.MAX_EF
            ? 0
            : Math.min(graph.linked() / GROWTH, HnswSearchBeamWidth.MAX_EF);
    for (long most = Math.max(1, wanted); most <= widest; most *= GROWTH) {
      query.deadline().check();
      var round = new Round((int) most, tally);
      if (!round.isFull) {
        break;
      }
      if (round.isComplete(wanted)) {
        round.offer(hits);
        return;
      }
    }
    fallback.search(0, fallback.size(), hits, tally);
  }

  /** One round: fetches a fixed number of nearest rows for each positive example. */
  private final class Round {
    private final RoaringBitmap seen = new RoaringBitmap();
    private final RecommendQueryRowScorer scorer = new RecommendQueryRowScorer(query, view, slot);
    private final TopHits best;

    /** Upper bound on the similarity of any unseen row to a positive example. */
    private float bound = Float.NEGATIVE_INFINITY;

    /** False if the search around some example vector reached too few matching rows. */
    private boolean isFull = true;

    Round(int most, UsageCounter tally) {
      best = query.newHits(view);
      var matching = new FilterMatchingRows(view, plan, tally);
      var positives = query.score().vectors().subList(0, query.score().positives());
      int width = Math.max(ef, most);
      double scanCost = (double) fallback.costNanos() / (positives.size() * graph.costNanos(width));
      var scope =
          new GraphSearchFilter(
              matching::matches,
              null,
              false,
              HnswSearchBeamWidth.maxWidening(width, accepted, scanCost));
      for (var positive : positives) {
        query.deadline().check();
        var last = new float[1];
        var found = new int[1];
        isFull &=
            graph.search(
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

    /** Returns true if no unseen row can enter the top hits. */
    boolean isComplete(int wanted) {
      return best.size() >= wanted && best.floor() >= RecommendScoreFunction.scaledSigmoid(bound);
    }

    void offer(TopHits hits) {
      for (int i = 0; i < best.size(); i++) {
        if (!(best.score(i) < hits.floor())) {
          hits.offer(best.score(i), segment, best.row(i));
        }
      }
    }
  }

  @Override
  public void describe(SegmentReport report) {
    report.add("examples_graph", segment, plan).set(ProfileDetail.HNSW_EF, ef);
  }
}
