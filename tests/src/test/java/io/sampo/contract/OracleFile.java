package io.sampo.contract;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.io.Resources;
import io.sampo.harness.Json;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.commons.io.function.Uncheck;

/**
 * The scenarios of one oracle file, each a list of steps that run in order on an empty server.
 *
 * @param name file name without extension
 */
public record OracleFile(String name, Map<String, List<OracleStep>> scenarios) {

  /** Names of the REST oracle files. */
  public static final List<String> REST =
      List.of(
          "aliases",
          "batch_conditional",
          "collections",
          "errors",
          "filters",
          "fusion_formula",
          "groups_lookup",
          "legacy",
          "multivector_named",
          "payload",
          "payload_index",
          "points",
          "quantization",
          "query",
          "recommend_discover",
          "scroll_count_facet",
          "service",
          "snapshots_single",
          "sparse",
          "strict_mode");

  /** Name of the file with REST examples of the features added in API version 1.20. */
  public static final String VERSION_1_20 = "local-1.20";

  /** Names of the gRPC oracle files. */
  public static final List<String> GRPC = List.of("grpc");

  /** Reads a file from the class path. */
  public static OracleFile load(String name) {
    var scenarios = new LinkedHashMap<String, List<OracleStep>>();
    int line = 0;
    for (var text : lines(name)) {
      line++;
      if (!text.isBlank()) {
        for (var step : steps(parse(name, line, text))) {
          scenarios.computeIfAbsent(step.scenario(), _ -> new ArrayList<>()).add(step);
        }
      }
    }
    return new OracleFile(name, scenarios);
  }

  /**
   * The first line of a file of examples describes their format. Each further line is a scenario.
   */
  private static List<OracleStep> steps(OracleStep line) {
    if (line.json().has("about")) {
      return List.of();
    }
    return line.json().has("setup") ? expand(line) : List.of(line);
  }

  /**
   * Expands an example: setup requests that must succeed, and one request whose response must
   * contain the expected fields.
   */
  private static List<OracleStep> expand(OracleStep whole) {
    var line = whole.json();
    var steps = new ArrayList<OracleStep>();
    for (var request : line.path("setup")) {
      var step = step(line, request);
      step.put("status", "200").put("compare", "status");
      steps.add(new OracleStep(whole.file(), whole.line(), step));
    }
    var judged = step(line, line.path("request"));
    judged.put("partial", true).set("status", line.path("status"));
    judged.set("compare", line.path("compare"));
    judged.putObject("response").set("result", line.path("expected"));
    steps.add(new OracleStep(whole.file(), whole.line(), judged));
    return steps;
  }

  private static ObjectNode step(JsonNode line, JsonNode request) {
    var step = Json.object("tier", 2, "scenario", line.path("name"));
    request.properties().forEach(member -> step.set(member.getKey(), member.getValue()));
    return step;
  }

  static OracleStep parse(String file, int line, String text) {
    return new OracleStep(file, line, Json.parse(text));
  }

  private static List<String> lines(String name) {
    var resource = Resources.getResource("oracle/" + name + ".jsonl");
    return Uncheck.get(() -> Resources.readLines(resource, StandardCharsets.UTF_8));
  }

  /** Returns the steps of all scenarios of these files. */
  static List<OracleStep> stepsOf(List<String> names) {
    return names.stream()
        .flatMap(name -> load(name).scenarios().values().stream())
        .flatMap(List::stream)
        .toList();
  }
}
