package io.sampo.storage.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** An expression in a formula (score-boosting) query. */
public sealed interface Expression {
  record Constant(float value) implements Expression {}

  /** A variable: a payload path, {@code $score} or {@code $score[i]}. */
  record Variable(String name) implements Expression {}

  /** A condition that evaluates to 1 if it holds and to 0 otherwise. */
  record Test(Condition condition) implements Expression {}

  /** The distance in metres between {@code origin} and a geo point in the payload. */
  record GeoDistance(GeoPoint origin, JsonPath to) implements Expression {}

  /** A datetime literal, evaluated as epoch seconds. */
  record Datetime(String text) implements Expression {}

  /** A datetime field of the payload, evaluated as epoch seconds. */
  record DatetimeKey(JsonPath key) implements Expression {}

  record Apply(Function function, Expression argument) implements Expression {}

  /** A decay function of the distance between {@code x} and {@code target}. */
  record Decay(
      Kind kind,
      Expression x,
      @Nullable Expression target,
      @Nullable Float scale,
      @Nullable Float midpoint)
      implements Expression {}

  record Mult(List<Expression> factors) implements Expression {}

  record Sum(List<Expression> terms) implements Expression {}

  record Max(List<Expression> operands) implements Expression {}

  record Min(List<Expression> operands) implements Expression {}

  /** A division, with an optional result for division by zero. */
  record Div(Expression left, Expression right, @Nullable Float byZeroDefault)
      implements Expression {}

  record Pow(Expression base, Expression exponent) implements Expression {}

  enum Function {
    NEG,
    ABS,
    SQRT,
    EXP,
    LOG10,
    LN,
    ACOSH
  }

  /** The decay curves: linear, exponential and Gaussian. */
  enum Kind {
    LIN,
    EXP,
    GAUSS
  }
}
