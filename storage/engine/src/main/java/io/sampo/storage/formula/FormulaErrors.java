package io.sampo.storage.formula;

import io.sampo.storage.model.RejectedException;
import java.math.BigDecimal;

/** Creates the errors of formula evaluation, worded as in Qdrant. */
final class FormulaErrors {
  private FormulaErrors() {}

  /** Returns the error for a formula that is invalid for every point. */
  static RejectedException invalid(String what) {
    return RejectedException.badInput("Validation failed: " + what);
  }

  /** Returns the error for a variable that is missing or has the wrong type. */
  static RejectedException noValue(String type, String variable, String what) {
    return RejectedException.badInput(
        "Expected %s value for %s in the payload and/or in the formula defaults. Error: %s"
            .formatted(type, variable, what));
  }

  /** Returns the result if it is finite, and throws otherwise. */
  static double finite(double result, String expression) {
    if (Double.isFinite(result)) {
      return result;
    }
    throw RejectedException.badInput(
        "The expression %s = %s produced a non-finite number".formatted(expression, shown(result)));
  }

  /** Formats a number for messages, without exponent or trailing zeros. */
  static String shown(double number) {
    if (Double.isNaN(number)) {
      return "NaN";
    }
    if (Double.isInfinite(number)) {
      return number > 0 ? "inf" : "-inf";
    }
    return number == 0 ? "0" : BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
  }
}
