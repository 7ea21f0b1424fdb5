package io.sampo.truth;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Builds the queries of a data set, with its stored ground truth or else with brute-force results.
 */
public final class GroundTruthQueries {
  private static final String OWN_LEXNAME = "own_lexname";

  private final DataSet data;
  private final int perGroup;

  /**
   * @param perGroup maximum number of queries per group
   */
  public GroundTruthQueries(DataSet data, int perGroup) {
    this.data = data;
    this.perGroup = perGroup;
  }

  public List<GroundTruthQuery> all() {
    return data.known().map(this::known).orElseGet(this::computed);
  }

  private List<GroundTruthQuery> known(JsonNode truth) {
    var requests = new ArrayList<GroundTruthQuery>();
    for (var named : truth.properties()) {
      var parts = named.getKey().split("\\.", 2);
      var metric = Metric.valueOf(parts[0].toUpperCase(Locale.ROOT));
      var scores = named.getValue().get("scores");
      for (var query = 0; query < Math.min(perGroup, scores.size()); query++) {
        var filter =
            parts.length == 1
                ? Optional.<JsonNode>empty()
                : Optional.of(filter(parts[1], truth.at("/cosine/ids"), query));
        requests.add(
            new GroundTruthQuery(
                named.getKey(),
                metric,
                data.queries().row(query),
                filter,
                numbers(scores.get(query))));
      }
    }
    return requests;
  }

  private JsonNode filter(String name, JsonNode nearest, int query) {
    if (!name.equals(OWN_LEXNAME)) {
      return Optional.ofNullable(data.filters().get(name)).orElseThrow();
    }
    return lexname(nearest.get(query).get(0).intValue());
  }

  /** Returns a filter for points with the same {@code lexname} as this point. */
  private JsonNode lexname(int point) {
    var match = Json.object("value", data.payload(point).get("lexname"));
    return Json.object("must", List.of(Json.object("key", "lexname", "match", match)));
  }

  private static double[] numbers(JsonNode scores) {
    return scores
        .valueStream()
        .filter(JsonNode::isNumber)
        .mapToDouble(JsonNode::asDouble)
        .toArray();
  }

  private List<GroundTruthQuery> computed() {
    var payloads = IntStream.range(0, data.size()).mapToObj(data::payload).toList();
    var requests = new ArrayList<GroundTruthQuery>();
    for (var query = 0; query < Math.min(perGroup, data.queries().rows()); query++) {
      var vector = data.queries().row(query);
      for (var metric : Metric.values()) {
        var name = metric.name().toLowerCase(Locale.ROOT);
        requests.add(computed(name, metric, vector, Optional.empty(), payloads));
      }
      for (var named : data.filters().entrySet()) {
        var filter = Optional.of(named.getValue());
        requests.add(computed("cosine." + named.getKey(), Metric.COSINE, vector, filter, payloads));
      }
    }
    requests.sort(Comparator.comparing(GroundTruthQuery::group));
    return requests;
  }

  private GroundTruthQuery computed(
      String group,
      Metric metric,
      float[] vector,
      Optional<JsonNode> filter,
      List<JsonNode> payloads) {
    var scores =
        IntStream.range(0, data.size())
            .filter(id -> filter.map(one -> Filters.matches(one, payloads.get(id))).orElse(true))
            .mapToObj(id -> metric.score(vector, data.vectors().row(id)))
            .sorted(metric::compare)
            .limit(GroundTruthQuery.LIMIT)
            .mapToDouble(Double::doubleValue)
            .toArray();
    return new GroundTruthQuery(group, metric, vector, filter, scores);
  }
}
