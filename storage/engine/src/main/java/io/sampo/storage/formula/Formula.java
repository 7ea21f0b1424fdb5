package io.sampo.storage.formula;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Expression;
import io.sampo.storage.model.Payload;
import io.sampo.storage.payload.Datetimes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleBinaryOperator;

/**
 * A compiled score-boosting formula, with validated parameters and parsed paths. Constants and the
 * result are f32; intermediate values are f64.
 */
public final class Formula {
  private static final double MICROS_PER_SECOND = 1e6;

  private final VariableResolver values;
  private final List<Condition> conditions = new ArrayList<>();
  private final CompiledExpression term;

  private Formula(Expression expression, Payload defaults) {
    values = new VariableResolver(defaults);
    term = term(expression);
  }

  /**
   * Compiles a formula and rejects it if it is invalid.
   *
   * @param defaults default values by variable name, as written in the formula
   */
  public static Formula of(Expression expression, Payload defaults) {
    return new Formula(expression, defaults);
  }

  /** Returns the filter conditions that the formula uses; their list positions identify them. */
  public List<Condition> conditions() {
    return List.copyOf(conditions);
  }

  /**
   * Computes the formula's score for a point.
   *
   * @throws io.sampo.storage.model.RejectedException if a value is missing or has the wrong type,
   *     or a result is not finite
   */
  public float score(FormulaVariableProvider point) {
    double value = term.of(point);
    float score = (float) value;
    return Float.isFinite(score)
        ? score
        : (float) FormulaErrors.finite(score, FormulaErrors.shown(value) + " as f32");
  }

  private CompiledExpression term(Expression expression) {
    return switch (expression) {
      case Expression.Constant(var value) -> _ -> value;
      case Expression.Variable(var name) -> values.variable(name);
      case Expression.Test(var condition) -> test(condition);
      case Expression.GeoDistance(var origin, var to) -> values.distance(origin, to);
      case Expression.Datetime(var text) -> datetime(text);
      case Expression.DatetimeKey(var key) -> values.moment(key);
      case Expression.Mult(var factors) -> product(terms(factors));
      case Expression.Sum(var summands) -> folded(terms(summands), Double::sum, 0);
      case Expression.Max(var operands) ->
          extreme("max", operands, Math::max, Double.NEGATIVE_INFINITY);
      case Expression.Min(var operands) ->
          extreme("min", operands, Math::min, Double.POSITIVE_INFINITY);
      case Expression.Div(var left, var right, var byZero) ->
          FormulaFunctions.quotient(term(left), term(right), byZero);
      case Expression.Pow(var base, var exponent) ->
          FormulaFunctions.power(term(base), term(exponent));
      case Expression.Apply(var function, var argument) ->
          FormulaFunctions.of(function, term(argument));
      case Expression.Decay decay ->
          FormulaFunctions.decay(
              decay, term(decay.x()), decay.target() == null ? _ -> 0 : term(decay.target()));
    };
  }

  private CompiledExpression[] terms(List<Expression> expressions) {
    return expressions.stream().map(this::term).toArray(CompiledExpression[]::new);
  }

  private CompiledExpression test(Condition condition) {
    int number = conditions.size();
    conditions.add(condition);
    return point -> point.holds(number) ? 1 : 0;
  }

  private static CompiledExpression datetime(String text) {
    double seconds =
        Datetimes.parseMicros(text)
                .orElseThrow(() ->
                    FormulaErrors.invalid(
                        "failed to parse date-time " + text + ": it is no date and time"))
            / MICROS_PER_SECOND;
    return _ -> seconds;
  }

  /** Returns the product of the factors, which short-circuits at zero. */
  private static CompiledExpression product(CompiledExpression[] factors) {
    return point -> {
      double product = 1;
      for (var factor : factors) {
        product *= factor.of(point);
        if (product == 0) {
          return 0;
        }
      }
      return product;
    };
  }

  private CompiledExpression extreme(
      String name, List<Expression> operands, DoubleBinaryOperator better, double worst) {
    if (operands.isEmpty()) {
      throw FormulaErrors.invalid("`" + name + "` needs at least one operand");
    }
    return folded(terms(operands), better, worst);
  }

  private static CompiledExpression folded(
      CompiledExpression[] terms, DoubleBinaryOperator operator, double first) {
    return point -> {
      double result = first;
      for (var term : terms) {
        result = operator.applyAsDouble(result, term.of(point));
      }
      return result;
    };
  }
}
