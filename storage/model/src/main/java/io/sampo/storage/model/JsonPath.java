package io.sampo.storage.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A path into a payload: {@code key ("." key | "[" uint? "]")*}. {@code a.b} never descends into
 * arrays; {@code []} does. A key needs no quotes if it consists of ASCII letters, digits, {@code
 * _}, {@code -} and non-blank non-ASCII characters. Other keys are double-quoted, with a literal
 * quote doubled.
 */
public record JsonPath(String text, List<Step> steps) {

  /** Maximum keys and subscripts in a payload path, which bounds recursion and memory. */
  public static final int MAX_STEPS = 2048;

  /** One element of a payload path: a key, an array index or {@code []}. */
  public sealed interface Step {
    /** Selects an object member by name. */
    record Key(String name) implements Step {}

    /** Selects one array element. */
    record Index(int index) implements Step {}

    /** Selects every array element. */
    record Each() implements Step {}
  }

  public JsonPath {
    steps = List.copyOf(steps);
  }

  /** Returns the first key of the path. */
  public String root() {
    return ((Step.Key) steps.getFirst()).name();
  }

  /** Returns the path of the first key alone. It is quoted, because peers parse the text. */
  public JsonPath rootPath() {
    return new JsonPath('"' + root().replace("\"", "\"\"") + '"', steps.subList(0, 1));
  }

  /** Returns true if the path is a single top-level key. */
  public boolean isSingleKey() {
    return steps.size() == 1;
  }

  /** Returns this path appended to {@code outer}. */
  public JsonPath under(JsonPath outer) {
    var joined = new ArrayList<>(outer.steps);
    joined.addAll(steps);
    return new JsonPath(outer.text + "." + text, joined);
  }

  /**
   * Returns this path without the prefix {@code outer}, or empty if it is not nested under that
   * prefix. This is the inverse of {@link #under}.
   */
  public Optional<JsonPath> inside(JsonPath outer) {
    int depth = outer.steps.size();
    return steps.size() > depth
            && steps.subList(0, depth).equals(outer.steps)
            && steps.get(depth) instanceof Step.Key
        ? Optional.of(new JsonPath(text, steps.subList(depth, steps.size())))
        : Optional.empty();
  }

  /** Returns this path with {@code []} appended, unless it already ends so. */
  public JsonPath each() {
    if (steps.getLast() instanceof Step.Each) {
      return this;
    }
    var extended = new ArrayList<>(steps);
    extended.add(new Step.Each());
    return new JsonPath(text + "[]", extended);
  }

  /** Parses a path from a request. Returns empty if it is malformed or has too many steps. */
  public static Optional<JsonPath> parse(String text) {
    return new Parser(text).parse(MAX_STEPS);
  }

  /** Returns the error for a text that {@link #parse} rejects. */
  public static String describeInvalid(String text) {
    var parser = new Parser(text);
    return parser.parse(MAX_STEPS).isEmpty() && parser.steps.size() > MAX_STEPS
        ? "Invalid json path: it exceeds the limit of " + MAX_STEPS + " steps"
        : "Invalid json path: '" + text + "'";
  }

  /** Parses a trusted path, such as a stored one, without the step limit. */
  public static JsonPath of(String text) {
    return new Parser(text)
        .parse(Integer.MAX_VALUE)
        .orElseThrow(() -> new IllegalArgumentException("not a path: " + text));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof JsonPath path && steps.equals(path.steps);
  }

  @Override
  public int hashCode() {
    return steps.hashCode();
  }

  @Override
  public String toString() {
    return text;
  }

  private static final class Parser {
    private final String text;
    private final List<Step> steps = new ArrayList<>();
    private int at;

    Parser(String text) {
      this.text = text;
    }

    Optional<JsonPath> parse(int maxSteps) {
      if (!key()) {
        return Optional.empty();
      }
      while (at < text.length()) {
        char c = text.charAt(at++);
        boolean wellFormed =
            switch (c) {
              case '.' -> key();
              case '[' -> bracket();
              default -> false;
            };
        if (!wellFormed || steps.size() > maxSteps) {
          return Optional.empty();
        }
      }
      return Optional.of(new JsonPath(text, steps));
    }

    private boolean key() {
      if (at < text.length() && text.charAt(at) == '"') {
        return quoted();
      }
      int start = at;
      while (at < text.length() && isPlain(text.codePointAt(at))) {
        at += Character.charCount(text.codePointAt(at));
      }
      if (at == start) {
        return false;
      }
      steps.add(new Step.Key(text.substring(start, at)));
      return true;
    }

    private boolean quoted() {
      var name = new StringBuilder();
      for (int from = at + 1; ; from = at) {
        int quote = text.indexOf('"', from);
        if (quote < 0) {
          return false;
        }
        name.append(text, from, quote);
        at = quote + 1;
        if (at == text.length() || text.charAt(at) != '"') {
          steps.add(new Step.Key(name.toString()));
          return true;
        }
        name.append('"');
        at++;
      }
    }

    /**
     * Returns true if a character may appear in an unquoted key. Non-ASCII combining marks and
     * symbols are allowed, because they occur in words and in units of measurement.
     */
    private static boolean isPlain(int codePoint) {
      return codePoint < 0x80
          ? Character.isLetterOrDigit(codePoint) || codePoint == '_' || codePoint == '-'
          : !Character.isWhitespace(codePoint)
              && !Character.isSpaceChar(codePoint)
              && !Character.isISOControl(codePoint);
    }

    private boolean bracket() {
      int end = text.indexOf(']', at);
      if (end < 0) {
        return false;
      }
      String inside = text.substring(at, end);
      at = end + 1;
      if (inside.isEmpty()) {
        steps.add(new Step.Each());
        return true;
      }
      if (inside.length() > 9 || !inside.chars().allMatch(c -> c >= '0' && c <= '9')) {
        return false;
      }
      steps.add(new Step.Index(Integer.parseInt(inside)));
      return true;
    }
  }
}
