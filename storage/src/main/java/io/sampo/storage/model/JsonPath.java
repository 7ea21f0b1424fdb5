package io.sampo.storage.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A path into a payload: {@code key ("." key | "[" uint? "]")*}. {@code a.b} never crosses arrays;
 * {@code []} does. A key stands for itself where it is made of ASCII letters and digits, {@code _},
 * {@code -} and whatever lies beyond ASCII and is no blank. Any other stands in double quotes, in
 * which two of them mean one that belongs to the key.
 */
public record JsonPath(String text, List<Step> steps) {

  /** Bounds the recursion of everything that follows a path, and the memory of its steps. */
  public static final int MAX_STEPS = 2048;

  /** One step down. */
  public sealed interface Step {
    /** Into an object's member. */
    record Key(String name) implements Step {}

    /** Into one element of an array. */
    record Index(int index) implements Step {}

    /** Into every element of an array. */
    record Each() implements Step {}
  }

  public JsonPath {
    steps = List.copyOf(steps);
  }

  /** The first key of the path. */
  public String root() {
    return ((Step.Key) steps.getFirst()).name();
  }

  /** Whether the path is one plain key. */
  public boolean isSingleKey() {
    return steps.size() == 1;
  }

  /** This path as seen from inside the elements of {@code outer}. */
  public JsonPath under(JsonPath outer) {
    var joined = new ArrayList<>(outer.steps);
    joined.addAll(steps);
    return new JsonPath(outer.text + "." + text, joined);
  }

  /** What {@link #under} was given, or empty if the path does not lead into {@code outer}. */
  public Optional<JsonPath> inside(JsonPath outer) {
    int depth = outer.steps.size();
    return steps.size() > depth
            && steps.subList(0, depth).equals(outer.steps)
            && steps.get(depth) instanceof Step.Key
        ? Optional.of(new JsonPath(text, steps.subList(depth, steps.size())))
        : Optional.empty();
  }

  /** This path with {@code []} at its end, unless it has it already. */
  public JsonPath each() {
    if (steps.getLast() instanceof Step.Each) {
      return this;
    }
    var extended = new ArrayList<>(steps);
    extended.add(new Step.Each());
    return new JsonPath(text + "[]", extended);
  }

  /** The path in a request; empty where the text breaks the grammar or has too many steps. */
  public static Optional<JsonPath> parse(String text) {
    return new Parser(text).parse(MAX_STEPS);
  }

  /** A path of which the caller knows that it is well-formed, such as a stored one. */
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
    private int at;

    Parser(String text) {
      this.text = text;
    }

    Optional<JsonPath> parse(int maxSteps) {
      var steps = new ArrayList<Step>();
      if (!key(steps)) {
        return Optional.empty();
      }
      while (at < text.length()) {
        char c = text.charAt(at++);
        boolean wellFormed =
            switch (c) {
              case '.' -> key(steps);
              case '[' -> bracket(steps);
              default -> false;
            };
        if (!wellFormed || steps.size() > maxSteps) {
          return Optional.empty();
        }
      }
      return Optional.of(new JsonPath(text, steps));
    }

    private boolean key(List<Step> steps) {
      if (at < text.length() && text.charAt(at) == '"') {
        return quoted(steps);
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

    private boolean quoted(List<Step> steps) {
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

    /** Words of all scripts have marks that are no letters, and names of units have signs. */
    private static boolean isPlain(int codePoint) {
      return codePoint < 0x80
          ? Character.isLetterOrDigit(codePoint) || codePoint == '_' || codePoint == '-'
          : !Character.isWhitespace(codePoint)
              && !Character.isSpaceChar(codePoint)
              && !Character.isISOControl(codePoint);
    }

    private boolean bracket(List<Step> steps) {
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
