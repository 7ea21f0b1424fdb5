package io.sampo.storage.filter;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.payload.Cbor;
import io.sampo.storage.payload.CborPredicate;
import io.sampo.storage.payload.PayloadPathEvaluator;
import io.sampo.storage.payload.PayloadPathEvaluator.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Compiles a nested filter into predicates on single array elements. Paths are relative to the
 * element, point-level conditions never match, and neither does an empty {@code should}.
 */
record ArrayElementPredicates(
    FilterCompileBudget limits, Function<Condition.Field, CborPredicate> fields) {
  /**
   * Largest estimated cost of a nested filter that runs without timeout checks. For a costlier
   * filter, the request's deadline is checked for every array element.
   */
  private static final int MAX_UNCHECKED_SIZE = 64;

  /** Returns a predicate that holds if any object in the array satisfies the inner filter. */
  CborPredicate nested(Condition.Nested nested) {
    var path = new PayloadPathEvaluator(nested.key().each());
    var test = filter(nested.filter());
    var inner = ConditionCost.of(nested) > MAX_UNCHECKED_SIZE ? checkingTimeout(test) : test;
    CborPredicate visitor = (bytes, at) -> Cbor.isMap(bytes, at) && inner.test(bytes, at);
    return (bytes, at) -> path.visit(bytes, at, visitor) == Outcome.STOPPED;
  }

  private CborPredicate checkingTimeout(CborPredicate test) {
    var deadline = limits.deadline();
    return (bytes, at) -> {
      deadline.check();
      return test.test(bytes, at);
    };
  }

  private CborPredicate filter(Filter filter) {
    var clauses = new ArrayList<CborPredicate>();
    if (filter.must() != null) {
      clauses.add(atLeast(filter.must(), filter.must().size()));
    }
    if (filter.should() != null) {
      clauses.add(atLeast(filter.should(), 1));
    }
    if (filter.mustNot() != null) {
      var any = atLeast(filter.mustNot(), 1);
      clauses.add((bytes, at) -> !any.test(bytes, at));
    }
    if (filter.minShould() != null) {
      clauses.add(atLeast(filter.minShould().conditions(), filter.minShould().minCount()));
    }
    return atLeast(clauses.toArray(CborPredicate[]::new), clauses.size());
  }

  private CborPredicate atLeast(List<Condition> conditions, long wanted) {
    return atLeast(conditions.stream().map(this::condition).toArray(CborPredicate[]::new), wanted);
  }

  static CborPredicate atLeast(CborPredicate[] tests, long wanted) {
    return (bytes, at) -> {
      long missing = wanted;
      for (int i = 0; i < tests.length && missing > 0 && missing <= tests.length - i; i++) {
        if (tests[i].test(bytes, at)) {
          missing--;
        }
      }
      return missing <= 0;
    };
  }

  private CborPredicate condition(Condition condition) {
    limits.addCondition();
    return switch (condition) {
      case Condition.Field field -> fields.apply(field);
      case Condition.IsEmpty isEmpty -> FieldPredicates.isEmpty(isEmpty);
      case Condition.IsNull isNull -> FieldPredicates.isNull(isNull);
      case Condition.Nested nested -> nested(nested);
      case Condition.Sub(var filter) -> filter(filter);
      case Condition.HasId _, Condition.HasVector _, Condition.Slice _, Condition.HashIn _ ->
          (bytes, at) -> false;
    };
  }
}
