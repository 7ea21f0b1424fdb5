package io.sampo.cluster.api.points;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Scores texts by their relevance to one query. Thread-safe. */
public interface TextScorer {
  /** Returns a score for each text, higher for more relevant ones, and NaN for a blank text. */
  CompletionStage<float[]> score(List<String> texts, Duration timeout);
}
