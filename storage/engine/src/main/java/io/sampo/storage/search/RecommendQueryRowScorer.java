package io.sampo.storage.search;

import io.sampo.storage.segment.RowScorer;
import io.sampo.storage.segment.SegmentView;

/** Scores single rows of one segment against all examples of a search. Not thread-safe. */
final class RecommendQueryRowScorer {
  private final RecommendScoreFunction score;
  private final RowScorer[] scorers;
  private final float[] similarities;
  private final long bytes;

  RecommendQueryRowScorer(RecommendTopKQuery query, SegmentView view, int slot) {
    score = query.score();
    scorers =
        score.vectors().stream()
            .map(vector -> view.segment().vectors(slot).scorer(query.field().toQuery(vector)))
            .toArray(RowScorer[]::new);
    similarities = new float[scorers.length];
    bytes = view.segment().vectors(slot).averageBytes();
  }

  float score(int row) {
    for (int vector = 0; vector < scorers.length; vector++) {
      similarities[vector] = scorers[vector].score(row);
    }
    return score.of(similarities);
  }

  long bytes() {
    return bytes;
  }

  int vectors() {
    return scorers.length;
  }
}
