package io.sampo.http.routes;

import static java.util.Comparator.comparingLong;
import static java.util.stream.Collectors.groupingBy;

import io.sampo.cluster.api.access.RequiredAccess;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds a request's route. The matching template with the most literal segments wins. */
public final class Router {
  private final Map<String, List<Route>> byMethod;

  public Router(List<Route> routes) {
    this.byMethod =
        routes.stream()
            .sorted(comparingLong(Route::literalSegments).reversed())
            .collect(groupingBy(Route::method));
  }

  /** Returns the route of a request. The health checks also answer HEAD, which monitors send. */
  public Optional<Route.Match> find(String method, List<String> path) {
    if (method.equals("HEAD")) {
      return find("GET", path).filter(match -> match.route().access() == RequiredAccess.OPEN);
    }
    for (var route : byMethod.getOrDefault(method, List.of())) {
      var match = route.match(path);
      if (match.isPresent()) {
        return match;
      }
    }
    return Optional.empty();
  }
}
