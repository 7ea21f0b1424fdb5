package io.sampo.storage.formula;

import io.sampo.storage.model.JsonPath;
import java.util.regex.Pattern;

/** Parses variable names: {@code $score}, {@code $score[i]} or a payload path. */
final class FormulaVariableParser {
  private static final String SCORE = "$score";
  private static final Pattern NUMBERED = Pattern.compile("\\$score\\[(\\d{1,9})]");

  private FormulaVariableParser() {}

  /** Returns the prefetch index that a score variable refers to. */
  static int stage(String name) {
    if (name.equals(SCORE)) {
      return 0;
    }
    var numbered = NUMBERED.matcher(name);
    if (numbered.matches()) {
      return Integer.parseInt(numbered.group(1));
    }
    throw fault(
        name, name.startsWith(SCORE + "[") ? "Invalid reserved variable" : "Invalid reserved word");
  }

  static JsonPath path(String name) {
    try {
      return JsonPath.of(name);
    } catch (IllegalArgumentException e) {
      throw fault(name, "Invalid payload variable");
    }
  }

  private static RuntimeException fault(String name, String what) {
    return FormulaErrors.invalid(
        "failed to parse variable ID %s: %s: %s".formatted(name, what, name));
  }
}
