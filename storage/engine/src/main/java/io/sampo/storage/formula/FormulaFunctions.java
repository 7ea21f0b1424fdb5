package io.sampo.storage.formula;

import static io.sampo.storage.formula.FormulaErrors.finite;
import static io.sampo.storage.formula.FormulaErrors.shown;

import io.sampo.storage.model.Expression;
import java.util.Objects;
import java.util.function.DoubleUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Compiles the math functions of a formula, with checks for non-finite results. */
final class FormulaFunctions {
  private static final float DEFAULT_SCALE = 1;
  private static final float DEFAULT_MIDPOINT = 0.5f;

  private FormulaFunctions() {}

  static CompiledExpression of(Expression.Function function, CompiledExpression argument) {
    return switch (function) {
      case NEG -> point -> -argument.of(point);
      case ABS -> point -> Math.abs(argument.of(point));
      case SQRT -> checked("√%s", argument, Math::sqrt);
      case EXP -> checked("exp(%s)", argument, Math::exp);
      case LOG10 -> checked("log10(%s)", argument, Math::log10);
      case LN -> checked("ln(%s)", argument, Math::log);
      case ACOSH -> checked("acosh(%s)", argument, FormulaFunctions::acosh);
    };
  }

  private static CompiledExpression checked(
      String format, CompiledExpression argument, DoubleUnaryOperator function) {
    return point -> {
      double x = argument.of(point);
      double result = function.applyAsDouble(x);
      return Double.isFinite(result) ? result : finite(result, format.formatted(shown(x)));
    };
  }

  /** Computes acosh via {@code log1p}, as the textbook formula loses half its digits near 1. */
  private static double acosh(double x) {
    double above = x - 1;
    return Math.log1p(above + Math.sqrt(above * (x + 1)));
  }

  static CompiledExpression quotient(
      CompiledExpression left, CompiledExpression right, @Nullable Float byZero) {
    return point -> {
      double dividend = left.of(point);
      if (dividend == 0) {
        return 0;
      }
      double divisor = right.of(point);
      if (divisor == 0 && byZero != null) {
        return byZero;
      }
      double result = dividend / divisor;
      return Double.isFinite(result)
          ? result
          : finite(result, shown(dividend) + "/" + shown(divisor));
    };
  }

  static CompiledExpression power(CompiledExpression base, CompiledExpression exponent) {
    return point -> {
      double x = base.of(point);
      double y = exponent.of(point);
      double result = Math.pow(x, y);
      return Double.isFinite(result) ? result : finite(result, shown(x) + "^" + shown(y));
    };
  }

  /** Compiles a decay, which falls from 1 at the target to {@code midpoint} at {@code scale}. */
  static CompiledExpression decay(
      Expression.Decay decay, CompiledExpression x, CompiledExpression target) {
    double scale = Objects.requireNonNullElse(decay.scale(), DEFAULT_SCALE);
    double midpoint = Objects.requireNonNullElse(decay.midpoint(), DEFAULT_MIDPOINT);
    checkDecay(decay.kind(), scale, midpoint);
    return switch (decay.kind()) {
      case LIN -> {
        double slope = (1 - midpoint) / scale;
        yield point -> Math.max(0, 1 - slope * Math.abs(x.of(point) - target.of(point)));
      }
      case EXP -> {
        double factor = Math.log(midpoint) / scale;
        yield point -> Math.exp(factor * Math.abs(x.of(point) - target.of(point)));
      }
      case GAUSS -> {
        double factor = Math.log(midpoint) / (scale * scale);
        yield point -> {
          double distance = x.of(point) - target.of(point);
          return Math.exp(factor * distance * distance);
        };
      }
    };
  }

  private static void checkDecay(Expression.Kind kind, double scale, double midpoint) {
    if (!(scale > 0)) {
      throw FormulaErrors.invalid(
          "Decay scale should be non-zero positive, got " + shown(scale) + ".");
    }
    boolean isLinear = kind == Expression.Kind.LIN;
    if (isLinear ? !(midpoint >= 0 && midpoint <= 1) : !(midpoint > 0 && midpoint < 1)) {
      throw FormulaErrors.invalid(
          (isLinear
                  ? "Linear decay midpoint should be in the range [0.0, 1.0], got "
                  : "Decay midpoint should be in the range (0.0, 1.0), got ")
              + shown(midpoint)
              + ".");
    }
  }
}
