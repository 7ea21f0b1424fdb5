package io.sampo.storage.search;

import io.sampo.storage.schema.Distance;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.shard.Deadline;
import java.util.List;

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

  /** Converts an internal score to the score that clients see. */
  float displayed(float score);

  /** Returns true if a client-facing score passes the score threshold. */
  boolean accepts(float displayed);
}
