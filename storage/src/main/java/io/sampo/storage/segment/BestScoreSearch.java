package io.sampo.storage.segment;

import io.sampo.storage.filter.FilterPlan;
import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.index.graph.Scope;
import io.sampo.storage.segment.UsageMeter.Tally;
import org.roaringbitmap.RoaringBitmap;

/**
 * Finds the points with the best score by several examples on the graph of a segment, on one
 * thread: around each positive one as many as it takes, until none that was not seen can be better.
 * Where negative ones win too often for that, every row is compared.
 */
final class BestScoreSearch implements Searcher {
  /** Times as many rows in the next round. */
  private static final int GROWTH = 4;

  private final ExampleHits query;
  private final SegmentView view;
  private final int segment;
  private final int slot;
  private final FilterPlan plan;
  private final GraphIndex graph;
  private final int ef;
  private final Searcher otherwise;

  /**
   * Of one segment.
   *
   * @param segment number of the view, for the hits
   * @param ef how widely is searched around each example
   * @param otherwise what compares every row
   */
  BestScoreSearch(
      ExampleHits query,
      SegmentView view,
      int segment,
      int slot,
      FilterPlan plan,
      GraphIndex graph,
      int ef,
      Searcher otherwise) {
    this.query = query;
    this.view = view;
    this.segment = segment;
    this.slot = slot;
    this.plan = plan;
    this.graph = graph;
    this.ef = ef;
    this.otherwise = otherwise;
  }

  @Override
  public int size() {
    return 1;
  }

  @Override
  public int part() {
    return 1;
  }

  @Override
  public long costNanos() {
    return query.score().positives() * graph.costNanos(ef);
  }

  @Override
  public void search(int from, int to, TopHits hits, Tally tally) {
    int wanted = Math.min(query.limit(), view.live());
    int widest = ef > Breadth.MAX_EF ? 0 : Math.min(graph.linked() / GROWTH, Breadth.MAX_EF);
    for (long most = Math.max(1, wanted); most <= widest; most *= GROWTH) {
      query.deadline().check();
      var round = new Round((int) most, tally);
      if (round.isComplete(wanted)) {
        round.offer(hits);
        return;
      }
    }
    otherwise.search(0, otherwise.size(), hits, tally);
  }

  /** The nearest rows around each positive example, so many each. */
  private final class Round {
    private final RoaringBitmap seen = new RoaringBitmap();
    private final ExampleScorer scorer = new ExampleScorer(query, view, slot);
    private final TopHits best;

    /** No row that was not seen has a larger similarity to any positive example. */
    private float bound = Float.NEGATIVE_INFINITY;

    /** Whether there were as many around each as were asked for. */
    private boolean isFull = true;

    Round(int most, Tally tally) {
      best = query.newHits(view);
      var matching = new MatchingRows(view, plan, tally);
      var positives = query.score().vectors().subList(0, query.score().positives());
      for (var positive : positives) {
        query.deadline().check();
        var last = new float[1];
        var found = new int[1];
        graph.search(
            VectorField.dense(query.field().compared(positive)),
            Math.max(ef, most),
            Scope.of(matching::matches),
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
      tally.vectorsCompared((long) Math.max(ef, most) * positives.size() * scorer.bytes());
    }

    /** Whether the best of all are among those that were seen. */
    boolean isComplete(int wanted) {
      return isFull && best.size() >= wanted && best.floor() >= ExampleScore.share(bound);
    }

    void offer(TopHits hits) {
      for (int i = 0; i < best.size(); i++) {
        if (!(best.score(i) < hits.floor())) {
          hits.offer(best.score(i), segment, best.row(i));
        }
      }
    }
  }
}
