package io.sampo.cluster.api.requests;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The kinds of request in the slow request log, each with its REST routes and gRPC methods. */
public enum RequestKind {
  QUERY(
      "query",
      "POST .*/points/(query|search|recommend|discover).*",
      "(Query|Search|Recommend|Discover).*"),
  SCROLL("scroll", "POST .*/points/scroll", "Scroll"),
  COUNT("count", "POST .*/points/count", "Count"),
  FACET("facet", "POST .*/facet", "Facet"),
  RETRIEVE("retrieve", "POST .*/points|GET .*/points/.*", "Get"),
  UPDATE(
      "points-update",
      "PUT .*/points.*|POST .*/points/(delete|vectors|payload|batch).*",
      "Upsert|Delete|UpdateBatch|.*Vectors|.*Payload");

  /** Endpoints come from a fixed set, which bounds this cache. */
  private static final Map<String, Optional<RequestKind>> BY_ENDPOINT = new ConcurrentHashMap<>();

  private final String label;
  private final Pattern endpoints;

  RequestKind(String label, String restRoutes, String grpcMethods) {
    this.label = label;
    endpoints = Pattern.compile(restRoutes + "|/qdrant\\.Points/(" + grpcMethods + ")");
  }

  /** Returns the value of the {@code request_name} field in the slow request API. */
  public String label() {
    return label;
  }

  /** Returns the kind of a route or method, or empty if it does not read or write points. */
  static Optional<RequestKind> of(String endpoint) {
    return BY_ENDPOINT.computeIfAbsent(endpoint, RequestKind::match);
  }

  private static Optional<RequestKind> match(String endpoint) {
    return Stream.of(values())
        .filter(kind -> kind.endpoints.matcher(endpoint).matches())
        .findFirst();
  }
}
