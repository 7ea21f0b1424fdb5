package io.sampo.contract;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.common.collect.Iterables;
import io.sampo.harness.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares a response with a recorded one by the rules in {@code oracle/README.md}, and reports the
 * first difference with its path.
 */
public final class Comparison {
  /** Numeric tolerance: relative above 1, absolute below. */
  private static final double TOLERANCE = 1e-5;

  /** What Sampo appends to Qdrant's error for an unknown vector name. */
  private static final Pattern VECTOR_NAMES = Pattern.compile(" \\(existing vectors: .+\\)$");

  private final OracleStep.Mode mode;
  private final List<String[]> ignored;

  private Comparison(OracleStep.Mode mode, List<String> ignored) {
    this.mode = mode;
    this.ignored = ignored.stream().map(path -> path.split("\\.")).toList();
  }

  /** Returns how the response differs from the recorded one, or empty if they match. */
  public static Optional<String> difference(OracleStep step, OracleResponse response) {
    boolean isAnyRejection = step.status().equals("4xx");
    if (isAnyRejection
        ? !response.status().startsWith("4")
        : !step.status().equals(response.status())) {
      return Optional.of(
          "status is %s, not %s: %s".formatted(response.status(), step.status(), response.body()));
    }
    for (var header : step.responseHeaders().properties()) {
      var actual = response.headers().get(header.getKey().toLowerCase(Locale.ROOT));
      if (actual == null) {
        return Optional.of("header " + header.getKey() + " is missing");
      }
      if (!header.getValue().isNull() && !header.getValue().asText().equalsIgnoreCase(actual)) {
        return Optional.of(
            "header %s is %s, not %s"
                .formatted(header.getKey(), actual, header.getValue().asText()));
      }
    }
    if (isAnyRejection) {
      return Optional.empty();
    }
    var body = step.isPartial() ? named(step.response(), response.body()) : response.body();
    return switch (step.mode()) {
      case STATUS -> Optional.empty();
      case PREFIX -> prefix(step.response(), body);
      case EXACT, UNORDERED, SCORES, SHAPE ->
          difference(step.mode(), step.ignored(), step.response(), body);
    };
  }

  /**
   * Projects the response onto the fields of the expected JSON. All array elements use the same
   * fields.
   */
  private static JsonNode named(JsonNode expected, JsonNode actual) {
    if (expected.isObject() && actual.isObject()) {
      var rest = JsonNodeFactory.instance.objectNode();
      for (var member : expected.properties()) {
        if (actual.has(member.getKey())) {
          rest.set(member.getKey(), named(member.getValue(), actual.get(member.getKey())));
        }
      }
      return rest;
    }
    if (expected.isArray() && actual.isArray() && !expected.isEmpty()) {
      var rest = JsonNodeFactory.instance.arrayNode();
      actual.forEach(element -> rest.add(named(expected.get(0), element)));
      return rest;
    }
    return actual;
  }

  /** Returns the first difference between two JSON values. */
  static Optional<String> difference(
      OracleStep.Mode mode, List<String> ignored, JsonNode expected, JsonNode actual) {
    var comparison = new Comparison(mode, ignored);
    return comparison.compare(List.of(), expected, actual);
  }

  private static Optional<String> prefix(JsonNode expected, JsonNode actual) {
    var wanted = beforeColon(errorText(expected));
    var got = beforeColon(errorText(actual));
    return wanted.equals(got)
        ? Optional.empty()
        : Optional.of("error begins `%s`, not `%s`: %s".formatted(got, wanted, actual));
  }

  private static String errorText(JsonNode response) {
    var rest = response.path("status").path("error");
    return rest.isTextual() ? rest.asText() : response.path("message").asText();
  }

  private static String beforeColon(String text) {
    int colon = text.indexOf(':');
    return colon < 0 ? text : text.substring(0, colon);
  }

  /** Returns the first difference between the values at a path. */
  private Optional<String> compare(List<String> at, JsonNode expected, JsonNode actual) {
    if (ignored.stream().anyMatch(pattern -> matches(pattern, 0, at.toArray(String[]::new), 0))) {
      return Optional.empty();
    }
    if (expected.isMissingNode() != actual.isMissingNode()) {
      return describe(
          at,
          actual.isMissingNode()
              ? "is missing, not " + shown(expected)
              : "should not be there: " + shown(actual));
    }
    if (expected.isObject() && actual.isObject()) {
      var names = Json.names(expected);
      names.addAll(Json.names(actual));
      return names.stream()
          .flatMap(
              name -> compare(below(at, name), expected.path(name), actual.path(name)).stream())
          .findFirst();
    }
    if (expected.isArray() && actual.isArray()) {
      return arrays(at, expected, actual);
    }
    boolean same =
        mode == OracleStep.Mode.SHAPE
            ? sameType(expected, actual)
            : sameValue(expected, actual, at.contains("payload"));
    return same
        ? Optional.empty()
        : describe(at, "is %s, not %s".formatted(shown(actual), shown(expected)));
  }

  private Optional<String> arrays(List<String> at, JsonNode expected, JsonNode actual) {
    if (mode == OracleStep.Mode.SHAPE && !expected.isEmpty() && !actual.isEmpty()) {
      return run(at, expected, actual, 0, 1);
    }
    if (expected.size() != actual.size()) {
      return describe(
          at,
          "has %d elements, not %d: %s instead of %s"
              .formatted(actual.size(), expected.size(), shown(actual), shown(expected)));
    }
    for (int start = 0, end = 1; start < expected.size(); start = end++) {
      while (end < expected.size()
          && expected.get(0).isObject()
          && maySwap(expected.get(start), expected.get(end))) {
        end++;
      }
      var difference = run(at, expected, actual, start, end);
      if (difference.isPresent()) {
        return difference;
      }
    }
    return Optional.empty();
  }

  /** Hits with equal scores may be in any order, and so may groups with equal best hits. */
  private boolean maySwap(JsonNode one, JsonNode other) {
    return switch (mode) {
      case UNORDERED -> true;
      case SCORES ->
          score(one).isNumber()
              && score(other).isNumber()
              && sameNumber(score(one), score(other), false);
      case EXACT, SHAPE, PREFIX, STATUS -> false;
    };
  }

  private static JsonNode score(JsonNode element) {
    return element.has("score") ? element.get("score") : element.at("/hits/0/score");
  }

  /** Compares the elements in {@code start..end}, ignoring their order. */
  private Optional<String> run(
      List<String> at, JsonNode expected, JsonNode actual, int start, int end) {
    if (end == start + 1) {
      return compare(below(at, start), expected.get(start), actual.get(start));
    }
    var left =
        IntStream.range(start, end)
            .mapToObj(actual::get)
            .collect(Collectors.toCollection(ArrayList::new));
    for (int i = start; i < end; i++) {
      var place = below(at, i);
      var wanted = expected.get(i);
      int found = Iterables.indexOf(left, one -> compare(place, wanted, one).isEmpty());
      if (found < 0) {
        return describe(
            at,
            "lacks %s among elements %d to %d: %s"
                .formatted(shown(wanted), start, end - 1, shown(actual)));
      }
      left.remove(found);
    }
    return Optional.empty();
  }

  private static List<String> below(List<String> at, Object step) {
    return Stream.concat(at.stream(), Stream.of(step.toString())).toList();
  }

  private static boolean sameType(JsonNode expected, JsonNode actual) {
    return expected.isNumber() ? actual.isNumber() : expected.getNodeType() == actual.getNodeType();
  }

  private static boolean sameValue(JsonNode expected, JsonNode actual, boolean kindMatters) {
    if (expected.isNumber() && actual.isNumber()) {
      return sameNumber(expected, actual, kindMatters);
    }
    return expected.equals(actual)
        || (expected.isTextual()
            && actual.isTextual()
            && expected.asText().equals(VECTOR_NAMES.matcher(actual.asText()).replaceFirst("")));
  }

  /**
   * Compares integers exactly and other numbers within the tolerance. Integer versus float matters
   * only in payloads.
   */
  private static boolean sameNumber(JsonNode expected, JsonNode actual, boolean kindMatters) {
    boolean integers = expected.isIntegralNumber() && actual.isIntegralNumber();
    if (integers) {
      return expected.bigIntegerValue().equals(actual.bigIntegerValue());
    }
    if (kindMatters && expected.isIntegralNumber() != actual.isIntegralNumber()) {
      return false;
    }
    double wanted = expected.doubleValue();
    double got = actual.doubleValue();
    return Math.abs(wanted - got) <= TOLERANCE * Math.max(1, Math.abs(wanted));
  }

  private static boolean matches(String[] pattern, int i, String[] steps, int j) {
    if (i == pattern.length) {
      return j == steps.length;
    }
    if (pattern[i].equals("**")) {
      return matches(pattern, i + 1, steps, j)
          || (j < steps.length && matches(pattern, i, steps, j + 1));
    }
    return j < steps.length
        && (pattern[i].equals("*") || pattern[i].equals(steps[j]))
        && matches(pattern, i + 1, steps, j + 1);
  }

  private static Optional<String> describe(List<String> at, String what) {
    return Optional.of((at.isEmpty() ? "the answer" : String.join(".", at)) + " " + what);
  }

  private static String shown(JsonNode value) {
    var text = value.toString();
    return text.length() <= 300 ? text : text.substring(0, 300) + "…";
  }
}
