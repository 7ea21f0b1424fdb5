package io.sampo.storage.search;

import io.sampo.storage.schema.Distance;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.vector.SimilarityToScoreConverter;
import java.util.List;

/** A nearest-neighbor query for a single vector. */
record NearestTopKQuery(NearestQuery query) implements TopKQuery {
  @Override
  public VectorField field() {
    return query.field();
  }

  @Override
  public int limit() {
    return query.search().limit();
  }

  @Override
  public Deadline deadline() {
    return query.deadline();
  }

  @Override
  public float minScore() {
    return query.minScore();
  }

  @Override
  public Distance scale() {
    return query.distance();
  }

  @Override
  public List<SegmentSearchStrategy> searchers(List<SegmentView> views) {
    return SearchPlan.of(views, query);
  }

  @Override
  public float displayed(float score) {
    return SimilarityToScoreConverter.displayed(query.distance(), score);
  }

  @Override
  public boolean accepts(float displayed) {
    var threshold = query.search().scoreThreshold();
    return threshold == null
        || SimilarityToScoreConverter.beats(query.distance(), displayed, threshold);
  }
}
