package io.sampo.storage.filter;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.payload.Cbor;
import io.sampo.storage.payload.CborPredicate;
import io.sampo.storage.payload.NumberRange;
import io.sampo.storage.payload.PayloadPathEvaluator;
import io.sampo.storage.payload.PayloadPathEvaluator.Outcome;

/** Compiles field conditions into predicates that read the payload instead of an index. */
final class FieldPredicates {
  private FieldPredicates() {}

  static CborPredicate isEmpty(Condition.IsEmpty condition) {
    return none(
        new PayloadPathEvaluator(condition.key()), (bytes, at) -> !isNullOrEmptyArray(bytes, at));
  }

  static CborPredicate isNull(Condition.IsNull condition) {
    return any(new PayloadPathEvaluator(condition.key()), FieldPredicates::isOrHasNull, false);
  }

  /**
   * Compiles a field condition. If values_count, is_empty or is_null is present, only the first of
   * them, in that order, is evaluated. Otherwise the match, range and geo clauses are combined with
   * OR.
   */
  static CborPredicate field(Condition.Field field) {
    var path = new PayloadPathEvaluator(field.key());
    if (field.valuesCount() != null) {
      var counts = NumberRange.of(field.valuesCount());
      return any(path, (bytes, at) -> counts.contains(count(bytes, at)), counts.contains(0));
    }
    if (field.isEmpty() != null) {
      boolean wanted = field.isEmpty();
      return any(path, (bytes, at) -> isNullOrEmptyArray(bytes, at) == wanted, wanted);
    }
    if (field.isNull() != null) {
      boolean wanted = field.isNull();
      return any(path, (bytes, at) -> isOrHasNull(bytes, at) == wanted, !wanted);
    }
    var tests = ValuePredicates.of(field).toArray(CborPredicate[]::new);
    var test = tests.length == 1 ? tests[0] : ArrayElementPredicates.atLeast(tests, 1);
    return anyValue(field.key(), test);
  }

  /** Matches if a value at the path, or an element of an array there, passes the test. */
  static CborPredicate anyValue(JsonPath key, CborPredicate test) {
    return any(new PayloadPathEvaluator(key), (bytes, at) -> Cbor.isOrHas(bytes, at, test), false);
  }

  private static CborPredicate any(
      PayloadPathEvaluator path, CborPredicate visitor, boolean whenMissing) {
    return (bytes, at) ->
        switch (path.visit(bytes, at, visitor)) {
          case NOTHING -> whenMissing;
          case SEEN -> false;
          case STOPPED -> true;
        };
  }

  private static CborPredicate none(PayloadPathEvaluator path, CborPredicate visitor) {
    return (bytes, at) -> path.visit(bytes, at, visitor) != Outcome.STOPPED;
  }

  private static boolean isOrHasNull(byte[] bytes, int at) {
    return Cbor.isOrHas(bytes, at, Cbor::isNull);
  }

  private static boolean isNullOrEmptyArray(byte[] bytes, int at) {
    return Cbor.isNull(bytes, at) || (Cbor.isArray(bytes, at) && Cbor.count(bytes, at) == 0);
  }

  private static long count(byte[] bytes, int at) {
    if (Cbor.isNull(bytes, at)) {
      return 0;
    }
    return Cbor.isArray(bytes, at) ? Cbor.count(bytes, at) : 1;
  }
}
