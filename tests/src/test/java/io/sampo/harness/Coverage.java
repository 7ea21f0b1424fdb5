package io.sampo.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Compares what the API offers with what the steps of a random test use. */
public final class Coverage {
  public static final JsonNode API = Json.resource("/io/sampo/http/routes/openapi.json");

  private Coverage() {}

  /**
   * Returns the description of each route, by its method and path with {@code {}} for a variable.
   */
  public static NavigableMap<String, JsonNode> routes() {
    var routes = new TreeMap<String, JsonNode>();
    for (var path : API.path("paths").properties()) {
      var template = " " + path.getKey().replaceAll("\\{\\w+}", "{}");
      path.getValue()
          .forEachEntry(
              (method, route) -> routes.put(method.toUpperCase(Locale.ROOT) + template, route));
    }
    return routes;
  }

  public static JsonNode schema(String name) {
    return API.at("/components/schemas").required(name);
  }

  /**
   * Requires that all that is described is used or exempt, and that each exemption is needed.
   *
   * @param exemptions patterns, each with its reason
   */
  public static void assertCovered(
      Collection<String> described, Collection<String> used, Map<String, String> exemptions) {
    var unused = described.stream().filter(name -> !used.contains(name)).toList();
    assertThat(described).isNotEmpty();
    assertThat(unused)
        .as("what has no step; docs/RECIPES.md says how to add one")
        .allMatch(name -> exemptions.keySet().stream().anyMatch(name::matches));
    assertThat(exemptions.keySet())
        .as("the exemptions are still needed")
        .allMatch(pattern -> unused.stream().anyMatch(name -> name.matches(pattern)));
  }
}
