package io.sampo.storage.search;

import io.sampo.storage.schema.Distance;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.shard.Deadline;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A top-k query that {@link ParallelTopKSearch} runs on all segments of a shard. */
interface TopKQuery {
  VectorField field();

  int limit();

  Deadline deadline();

  /** Returns the minimum score of a hit on the internal, higher-is-better scale. */
  float minScore();

  /** Returns the metric as whose similarities the scores are shown and ordered. */
  Distance scale();

  /** Returns a search strategy for each segment that may contain hits. */
  List<SegmentSearchStrategy> searchers(List<SegmentView> views);

  /** Returns the score that a hit must beat, as clients see scores. */
  @Nullable Float scoreThreshold();
}
