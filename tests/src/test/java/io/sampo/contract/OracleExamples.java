package io.sampo.contract;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;

/**
 * Parses the example format of oracle files. The first line describes the format. Each further line
 * is a scenario: setup requests that must succeed, and one request whose response must contain the
 * expected fields.
 */
final class OracleExamples {
  private OracleExamples() {}

  static boolean isExplanation(JsonNode line) {
    return line.has("about");
  }

  static boolean isExample(JsonNode line) {
    return line.has("setup");
  }

  /** Expands one line into its steps. */
  static List<OracleStep> steps(OracleStep whole) {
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
    var step = JsonNodeFactory.instance.objectNode().put("tier", 2);
    step.set("scenario", line.path("name"));
    request.properties().forEach(member -> step.set(member.getKey(), member.getValue()));
    return step;
  }
}
