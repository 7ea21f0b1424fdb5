package io.sampo.truth;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;

/**
 * A search query and its ground-truth scores.
 *
 * @param group the name of its query group in the report
 * @param filter in REST format
 * @param scores best first; one per matching point, up to the limit
 */
public record GroundTruthQuery(
    String group, Metric metric, float[] vector, Optional<JsonNode> filter, double[] scores) {
  /** Number of results that each query requests. */
  public static final int LIMIT = 100;
}
