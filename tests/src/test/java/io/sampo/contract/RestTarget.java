package io.sampo.contract;

import io.sampo.harness.Http;
import io.sampo.harness.Json;
import io.sampo.harness.Request;
import io.sampo.harness.Rest;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Replays oracle steps over REST. */
public final class RestTarget implements OracleTarget {

  private final Rest server;
  private final URI base;
  private final OpenApiValidator described;
  private final List<String> violations = new ArrayList<>();

  /** Connects to a server and loads its OpenAPI document. */
  public RestTarget(URI base) {
    this.server = Rest.at(base);
    this.base = base;
    this.described = new OpenApiValidator(server.get("/openapi.json").json());
  }

  /** Returns the responses that violated the server's OpenAPI document. */
  public List<String> violations() {
    return List.copyOf(violations);
  }

  @Override
  public OracleResponse send(OracleStep step) throws IOException {
    var headers = step.headers();
    if (step.body().isPresent()) {
      headers.putIfAbsent("Content-Type", "application/json");
    }
    var body = step.body().orElse("").getBytes(StandardCharsets.UTF_8);
    var reply = Http.send(base, step.method(), step.path(), headers, body);
    var json = reply.text().startsWith("{") ? Json.parse(reply.text()) : Json.of(reply.text());
    var response = new OracleResponse(Integer.toString(reply.status()), json, reply.headers());
    described.violation(step.method(), step.path(), response).ifPresent(violations::add);
    return response;
  }

  @Override
  public void reset() {
    for (var name : server.read("/collections").findValuesAsText("name")) {
      var encoded = URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
      server.delete("/collections/" + encoded).require(200);
    }
    for (var alias : server.read("/aliases").findValuesAsText("alias_name")) {
      var actions = List.of(Map.of("delete_alias", Map.of("alias_name", alias)));
      server
          .send(Request.of("POST", "/collections/aliases", "").members("actions", actions))
          .require(200);
    }
  }
}
