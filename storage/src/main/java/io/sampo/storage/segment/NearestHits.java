package io.sampo.storage.segment;

import io.sampo.storage.shard.Deadline;
import io.sampo.storage.vector.Scores;
import java.util.List;

/** A nearest-neighbor query for a single vector. */
record NearestHits(NearestQuery query) implements HitQuery {
  @Override
  public int limit() {
    return query.search().limit();
  }

  @Override
  public Deadline deadline() {
    return query.deadline();
  }

  @Override
  public float atLeast() {
    return query.atLeast();
  }

  @Override
  public boolean largerIdFirst() {
    return query.distance().largerIsBetter();
  }

  @Override
  public List<Searcher> searchers(List<SegmentView> views) {
    return SearchPlan.of(views, query);
  }

  @Override
  public float displayed(float score) {
    return Scores.displayed(query.distance(), score);
  }

  @Override
  public boolean accepts(float displayed) {
    var threshold = query.search().scoreThreshold();
    return threshold == null || Scores.beats(query.distance(), displayed, threshold);
  }
}
