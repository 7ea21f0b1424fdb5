package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.contract.GrpcTarget;
import io.sampo.harness.GrpcClients;
import io.sampo.harness.InternalErrors;
import io.sampo.harness.Json;
import io.sampo.harness.Response;
import io.sampo.harness.Rest;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/**
 * Sends the common reads over gRPC, by translating their bodies and responses from and to those of
 * REST. Thread-safe.
 */
final class GrpcReads implements AutoCloseable {
  private static final Map<Route, String> METHODS =
      Map.of(
          Route.RETRIEVE, "Get",
          Route.SCROLL, "Scroll",
          Route.COUNT, "Count",
          Route.QUERY, "Query",
          Route.QUERY_BATCH, "QueryBatch",
          Route.QUERY_GROUPS, "QueryGroups");
  private static final Set<QueryKind> KINDS =
      Set.of(QueryKind.NONE, QueryKind.NEAREST, QueryKind.NEAREST_RESCORED, QueryKind.FUSE);

  private final Servers servers;
  private final Map<Integer, GrpcTarget> targets = new ConcurrentHashMap<>();

  GrpcReads(Servers servers) {
    this.servers = servers;
  }

  static boolean supports(Reads.Card card) {
    return METHODS.containsKey(card.step().route) && KINDS.contains(card.kind());
  }

  /** Connects to the peers to which there is no connection. All peers must be up. */
  void connect() {
    var key = GrpcClients.headers(Rest.KEY_HEADER, Servers.KEY);
    for (int peer = 0; peer < servers.count(); peer++) {
      targets.computeIfAbsent(
          peer, one -> new GrpcTarget(servers.peer(one).process().grpcPort(), key));
    }
  }

  /**
   * Drops the connection to a restarted peer, which would otherwise wait before its next attempt.
   */
  void disconnect(int peer) {
    Objects.requireNonNull(targets.remove(peer)).close();
  }

  /** Returns the response as REST would give it. Any status but {@code OK} becomes 500. */
  Response send(int peer, String collection, Read read) {
    var route = Route.of(read.request());
    var message = (ObjectNode) toMessage(Json.parse(read.request().body()));
    message.put("collection_name", collection);
    message
        .path("query_points")
        .forEach(one -> ((ObjectNode) one).put("collection_name", collection));
    var level = read.consistency();
    message.set(
        "read_consistency",
        Character.isDigit(level.charAt(0))
            ? Json.object("factor", level)
            : Json.object("type", Character.toUpperCase(level.charAt(0)) + level.substring(1)));
    if (route == Route.SCROLL) {
      message.set("offset", id(message.path("offset")));
    }
    var target = Objects.requireNonNull(targets.get(peer));
    var response =
        target.call("qdrant.Points", Objects.requireNonNull(METHODS.get(route)), message);
    if (response.status().equals("INTERNAL")) {
      InternalErrors.note("gRPC " + route, 500, response.body().toString());
    }
    return response.status().equals("OK")
        ? new Response(
            read.request(), 200, Json.object("result", result(route, response.body())).toString())
        : new Response(read.request(), 500, response.status() + " " + response.body());
  }

  private static JsonNode toMessage(JsonNode json) {
    if (json.isArray()) {
      return each(json, GrpcReads::toMessage);
    }
    var message = Json.object();
    for (var member : json.properties()) {
      var name = member.getKey();
      var value = member.getValue();
      switch (name) {
        case "searches" -> message.set("query_points", toMessage(value));
        case "prefetch", "filter", "with_lookup", "must", "should", "must_not" ->
            message.set(name, toMessage(value));
        case "key", "range" -> message.withObjectProperty("field").set(name, value);
        case "match" -> message.withObjectProperty("field").set(name, match(value));
        case "has_id" -> message.putObject(name).set(name, each(value, GrpcReads::id));
        case "has_vector" -> message.putObject(name).set(name, value);
        case "ids" -> message.set(name, each(value, GrpcReads::id));
        case "query" -> message.set(name, query(value));
        case "with_payload" -> message.set(name, payloadSelector(value));
        case "with_vector", "with_vectors" ->
            message.set(
                "with_vectors",
                value.isArray()
                    ? Json.object("include", Json.object("names", value))
                    : Json.object("enable", value));
        default -> message.set(name, value);
      }
    }
    return message;
  }

  private static JsonNode match(JsonNode match) {
    return match.has("any")
        ? Json.object("integers", Json.object("integers", match.path("any")))
        : Json.object("keyword", match.path("value"));
  }

  private static JsonNode query(JsonNode query) {
    if (query.has("fusion")) {
      return Json.object("fusion", query.path("fusion").asText().toUpperCase(Locale.ROOT));
    }
    return Json.object(
        "nearest",
        query.isArray()
            ? Json.object("dense", Json.object("data", query))
            : Json.object("sparse", query));
  }

  private static JsonNode payloadSelector(JsonNode selector) {
    if (selector.isBoolean()) {
      return Json.object("enable", selector);
    }
    var mode = selector.fieldNames().next();
    return Json.object(mode, Json.object("fields", selector.path(mode)));
  }

  private static JsonNode id(JsonNode id) {
    return Json.object("num", id);
  }

  private static JsonNode result(Route route, JsonNode response) {
    var result = response.path("result");
    return switch (route) {
      case COUNT -> result;
      case RETRIEVE -> each(result, GrpcReads::hit);
      case QUERY_BATCH -> each(result, GrpcReads::page);
      case QUERY_GROUPS -> Json.object("groups", each(result.path("groups"), GrpcReads::group));
      default -> page(response);
    };
  }

  private static JsonNode page(JsonNode response) {
    var page = Json.object("points", each(response.path("result"), GrpcReads::hit));
    return response.has("next_page_offset")
        ? page.put("next_page_offset", response.at("/next_page_offset/num").asInt())
        : page;
  }

  private static JsonNode group(JsonNode group) {
    var json = Json.object("hits", each(group.path("hits"), GrpcReads::hit));
    json.put("id", group.path("id").elements().next().asInt());
    return group.has("lookup") ? json.set("lookup", hit(group.path("lookup"))) : json;
  }

  private static JsonNode hit(JsonNode point) {
    var hit = Json.object().put("id", point.at("/id/num").asInt());
    hit.put("score", point.path("score").asDouble());
    var payload = hit.putObject("payload");
    for (var field : point.path("payload").properties()) {
      var value = field.getValue();
      if (value.has("integer_value")) {
        payload.put(field.getKey(), value.path("integer_value").asInt());
      } else {
        payload.set(field.getKey(), value.path("string_value"));
      }
    }
    var vectors = hit.putObject("vector");
    for (var named : point.at("/vectors/vectors/vectors").properties()) {
      var vector = named.getValue();
      vectors.set(
          named.getKey(),
          switch (Space.valueOf(named.getKey().toUpperCase(Locale.ROOT))) {
            case DENSE -> vector.at("/dense/data");
            case SPARSE -> vector.path("sparse");
            case MULTI -> each(vector.at("/multi_dense/vectors"), row -> row.path("data"));
          });
    }
    return hit;
  }

  private static JsonNode each(JsonNode array, UnaryOperator<JsonNode> change) {
    return Json.object().arrayNode().addAll(array.valueStream().map(change).toList());
  }

  @Override
  public void close() {
    List.copyOf(targets.keySet()).forEach(this::disconnect);
  }
}
