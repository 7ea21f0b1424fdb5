package io.sampo.storage.search;

import io.sampo.storage.segment.RowScorer;

/** Scores single rows of one segment against all examples of a search. Not thread-safe. */
final class RecommendQueryRowScorer {
  private final RecommendScoreFunction score;
  private final RowScorer[] scorers;
  private final float[] similarities;
  private final long bytes;

  RecommendQueryRowScorer(RecommendTopKQuery query, SearchedSegment segment) {
    score = query.score();
    scorers =
        score.vectors().stream()
            .map(vector -> segment.vectors().scorer(query.field().toQuery(vector)))
            .toArray(RowScorer[]::new);
    similarities = new float[scorers.length];
    bytes = segment.vectors().averageBytes();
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
