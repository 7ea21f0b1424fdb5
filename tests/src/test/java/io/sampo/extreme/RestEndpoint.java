package io.sampo.extreme;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/**
 * A route of the OpenAPI description.
 *
 * @param operation the route's entry in that description
 */
record RestEndpoint(String method, String path, JsonNode operation, ApiSchemas schemas)
    implements Endpoint {
  private static final String COLLECTION = "/collections/{collection_name}";

  /**
   * Routes that take a URL or an archive, which {@link Workload} covers with the node's own, and
   * those that need a cluster, would block all writes or would start recurring work.
   */
  private static final Pattern EXCLUDED =
      Pattern.compile(
          ".*(recover|upload|restore|partial|cleanup|cluster/telemetry).*|(PUT|POST|DELETE) .*(cluster|quotas|logger|schedules).*");

  private static final Pattern POINT_READ =
      Pattern.compile(
          "GET .*/points/.*|POST .*/(facet|points|points/(scroll|count|query|search|recommend|discover).*)");

  static List<Endpoint> all(ApiSchemas schemas) {
    var endpoints = new ArrayList<Endpoint>();
    for (var path : schemas.paths().properties()) {
      for (var operation : path.getValue().properties()) {
        var method = operation.getKey().toUpperCase(Locale.ROOT);
        if (!EXCLUDED.matcher(method + " " + path.getKey()).matches()) {
          endpoints.add(new RestEndpoint(method, path.getKey(), operation.getValue(), schemas));
        }
      }
    }
    return endpoints;
  }

  @Override
  public Effect effect() {
    if (POINT_READ.matcher(method + " " + path).matches()) {
      return Effect.READ_POINTS;
    }
    if (path.contains("/points")) {
      return path.endsWith("/points") ? Effect.UPSERT_POINTS : Effect.CHANGE_POINTS;
    }
    if (path.contains("snapshot") || path.contains("backups")) {
      return Effect.CHANGE_SNAPSHOTS;
    }
    if (method.equals("GET")) {
      return Effect.INSPECT;
    }
    return path.equals(COLLECTION) && !method.equals("PATCH")
        ? Effect.CREATE_OR_DELETE_COLLECTION
        : Effect.CHANGE_SCHEMA;
  }

  @Override
  public Request generate(Draw draw, Target target) {
    var values = new Values(draw, target, effect());
    var bodies = new JsonBodies(schemas, draw, values);
    var resolved = path.replace(COLLECTION, target.path());
    var query = new StringJoiner("&", "?", "").setEmptyValue("");
    for (var reference : operation.path("parameters")) {
      var parameter = schemas.resolve(reference);
      var name = parameter.path("name").asText();
      if (parameter.path("in").asText().equals("path")) {
        resolved = resolved.replace("{" + name + "}", Target.encode(variable(name, draw, values)));
      } else if (values.includes(name)) {
        query.add(
            name
                + "="
                + Target.encode(String.valueOf(bodies.generate(parameter.path("schema"), name))));
      }
    }
    var schema = operation.at("/requestBody/content/application~1json/schema");
    var body = schema.isMissingNode() ? null : bodies.generate(schema, "");
    return new Request.Rest(method, resolved + query, body);
  }

  private static String variable(String name, Draw draw, Values values) {
    return switch (name) {
      case "id" -> values.pointNumber().toString();
      case "shard_id" -> "0";
      case "field_name" -> values.string(name);
      default -> Names.odd(draw);
    };
  }
}
