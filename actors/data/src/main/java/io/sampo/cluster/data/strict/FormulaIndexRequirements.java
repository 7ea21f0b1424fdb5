package io.sampo.cluster.data.strict;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Expression;
import io.sampo.storage.model.JsonPath;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Walks a formula and reports the payload fields and conditions that it uses, for strict mode's
 * index checks.
 *
 * @param fields receives each field with the index types that can serve it
 * @param conditions receives each condition
 */
record FormulaIndexRequirements(
    BiConsumer<JsonPath, PayloadIndexRequirement> fields, Consumer<Condition> conditions) {
  private static final String SCORE = "$score";

  void of(Expression expression) {
    switch (expression) {
      case Expression.Constant _, Expression.Datetime _ -> {}
      case Expression.Variable(var name) -> {
        if (!name.startsWith(SCORE)) {
          JsonPath.parse(name)
              .ifPresent(path -> fields.accept(path, PayloadIndexRequirement.VARIABLE));
        }
      }
      case Expression.Test(var condition) -> conditions.accept(condition);
      case Expression.GeoDistance(_, var to) -> fields.accept(to, PayloadIndexRequirement.GEO);
      case Expression.DatetimeKey(var key) -> fields.accept(key, PayloadIndexRequirement.DATETIME);
      case Expression.Apply(_, var argument) -> of(argument);
      case Expression.Decay decay -> {
        of(decay.x());
        if (decay.target() != null) {
          of(decay.target());
        }
      }
      case Expression.Mult(var factors) -> factors.forEach(this::of);
      case Expression.Sum(var terms) -> terms.forEach(this::of);
      case Expression.Max(var operands) -> operands.forEach(this::of);
      case Expression.Min(var operands) -> operands.forEach(this::of);
      case Expression.Div(var left, var right, _) -> {
        of(left);
        of(right);
      }
      case Expression.Pow(var base, var exponent) -> {
        of(base);
        of(exponent);
      }
    }
  }
}
