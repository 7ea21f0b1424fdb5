package io.sampo.storage.search;

import io.sampo.storage.index.graph.GraphIndex;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;

/** Collects the hits of one search of a segment's graph, with ties in the order of their ids. */
final class GraphHits implements GraphIndex.Collector {
  private final TopHits best;
  private final int segment;
  private final boolean keepsEstimates;
  private boolean hasExactScores;

  GraphHits(TopHits best, int segment) {
    this(best, segment, false);
  }

  GraphHits(TopHits best, int segment, boolean keepsEstimates) {
    this.best = best;
    this.segment = segment;
    this.keepsEstimates = keepsEstimates;
  }

  @Override
  public boolean keepsEstimates() {
    return keepsEstimates;
  }

  @Override
  public float floor() {
    return best.floor();
  }

  @Override
  public void take(int row, float score) {
    best.offer(score, segment, row);
  }

  @Override
  public void takeEqual(float score, int count, IntUnaryOperator rowAt, IntPredicate accepted) {
    best.offerEqual(score, segment, count, rowAt, accepted);
  }

  @Override
  public void onExactScores() {
    hasExactScores = true;
  }

  /** Returns true if the search has fallen back to the original vectors. */
  boolean hasExactScores() {
    return hasExactScores;
  }
}
