package io.sampo.truth;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Json;
import io.sampo.harness.Request;
import io.sampo.harness.Rest;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** The REST implementation. */
public final class RestProtocolClient implements ProtocolClient {
  private final Rest server;

  public RestProtocolClient(URI url) {
    server = Rest.at(url).below("/collections/");
  }

  @Override
  public String name() {
    return "REST";
  }

  @Override
  public void create(DataSetCollection place, int dimension) {
    var vectors =
        perMetric(
            place.metrics(),
            metric -> Json.object("size", dimension, "distance", metric.wireName()));
    ask("PUT", place.name(this), Json.object("vectors", vectors));
  }

  /** Returns the value of the only metric, or an object with that of each. */
  private static JsonNode perMetric(Set<Metric> metrics, Function<Metric, JsonNode> value) {
    var named = Json.object();
    metrics.forEach(
        metric -> named.set(metric.name().toLowerCase(Locale.ROOT), value.apply(metric)));
    return metrics.size() == 1 ? named.elements().next() : named;
  }

  @Override
  public void store(DataSetCollection place, DataSet data, int from, int to) {
    var points = new ArrayList<JsonNode>();
    for (var id = from; id < to; id++) {
      var row = Json.of(data.vectors().row(id));
      var point = Json.object("id", id, "vector", perMetric(place.metrics(), _ -> row));
      points.add(place.withPayload() ? point.set("payload", data.payload(id)) : point);
    }
    ask("PUT", place.name(this) + "/points?wait=true", Json.object("points", points));
  }

  @Override
  public List<Hit> search(GroundTruthQuery request) {
    var body = Json.object("query", request.vector(), "limit", GroundTruthQuery.LIMIT);
    DataSetCollection.vectorName(request.metric()).ifPresent(name -> body.put("using", name));
    request.filter().ifPresent(filter -> body.set("filter", filter));
    body.putObject("params").put("exact", true);
    var collection = DataSetCollection.of(request.metric()).name(this);
    var hits = ask("POST", collection + "/points/query", body).get("points");
    return hits.valueStream()
        .map(hit -> new Hit(hit.get("id").intValue(), hit.get("score").doubleValue()))
        .toList();
  }

  @Override
  public long count(String collection, Optional<JsonNode> filter) {
    var body = Json.object("exact", true);
    filter.ifPresent(one -> body.set("filter", one));
    return ask("POST", collection + "/points/count", body).get("count").longValue();
  }

  @Override
  public List<RetrievedPoint> retrieve(String collection, List<Integer> ids) {
    var body = Json.object("ids", ids, "with_payload", true, "with_vector", true);
    var kept = new ArrayList<RetrievedPoint>();
    for (var point : ask("POST", collection + "/points", body)) {
      var vector = Json.MAPPER.convertValue(point.get("vector"), float[].class);
      var payload = GrpcProtocolClient.fromJson(point.get("payload"));
      kept.add(new RetrievedPoint(point.get("id").intValue(), payload, vector));
    }
    return kept;
  }

  private JsonNode ask(String method, String path, JsonNode body) {
    return server.send(Request.of(method, path, "").body(body)).result();
  }

  @Override
  public void close() {}
}
