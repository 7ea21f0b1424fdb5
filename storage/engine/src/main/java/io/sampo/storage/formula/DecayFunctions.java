package io.sampo.storage.formula;

import io.sampo.storage.model.Expression;
import java.util.Objects;

/**
 * Compiles decay functions, which fall from 1 at the target to {@code midpoint} at a distance of
 * {@code scale}.
 */
final class DecayFunctions {
  private static final float DEFAULT_SCALE = 1;
  private static final float DEFAULT_MIDPOINT = 0.5f;

  private DecayFunctions() {}

  static CompiledExpression of(
      Expression.Decay decay, CompiledExpression x, CompiledExpression target) {
    double scale = Objects.requireNonNullElse(decay.scale(), DEFAULT_SCALE);
    double midpoint = Objects.requireNonNullElse(decay.midpoint(), DEFAULT_MIDPOINT);
    check(decay.kind(), scale, midpoint);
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

  private static void check(Expression.Kind kind, double scale, double midpoint) {
    if (!(scale > 0)) {
      throw FormulaErrors.invalid(
          "Decay scale should be non-zero positive, got " + FormulaErrors.shown(scale) + ".");
    }
    boolean isLinear = kind == Expression.Kind.LIN;
    if (isLinear ? !(midpoint >= 0 && midpoint <= 1) : !(midpoint > 0 && midpoint < 1)) {
      throw FormulaErrors.invalid(
          (isLinear
                  ? "Linear decay midpoint should be in the range [0.0, 1.0], got "
                  : "Decay midpoint should be in the range (0.0, 1.0), got ")
              + FormulaErrors.shown(midpoint)
              + ".");
    }
  }
}
