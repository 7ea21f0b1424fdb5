package io.sampo.storage.filter;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;

/**
 * Estimates the cost of evaluating a filter condition on one value. A simple condition costs 1, and
 * a geo polygon costs 1 per 8 vertices.
 */
final class ConditionCost {
  private static final int VERTICES_PER_UNIT = 8;

  private ConditionCost() {}

  static long of(Condition condition) {
    return switch (condition) {
      case Condition.Field field ->
          field.geoPolygon() == null ? 1 : 1 + field.geoPolygon().vertices() / VERTICES_PER_UNIT;
      case Condition.Nested nested -> 1 + of(nested.filter());
      case Condition.Sub(var filter) -> 1 + of(filter);
      case Condition.IsEmpty _,
          Condition.IsNull _,
          Condition.HasId _,
          Condition.HasVector _,
          Condition.Slice _,
          Condition.HashIn _ ->
          1;
    };
  }

  private static long of(Filter filter) {
    return filter.conditions().mapToLong(ConditionCost::of).sum();
  }
}
