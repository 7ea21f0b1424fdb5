package io.sampo.storage.filter;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.ValuesCount;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.payload.Cbor;
import io.sampo.storage.payload.PayloadPathEvaluator;
import io.sampo.storage.payload.PayloadPathEvaluator.Outcome;
import io.sampo.storage.payload.PayloadPathEvaluator.Visitor;

/** Compiles field conditions into predicates that read the payload instead of an index. */
final class FieldPredicates {
  private FieldPredicates() {}

  static CborObjectPredicate isEmpty(Condition.IsEmpty condition) {
    return none(
        new PayloadPathEvaluator(condition.key()), (bytes, at) -> !isNullOrEmptyArray(bytes, at));
  }

  static CborObjectPredicate isNull(Condition.IsNull condition) {
    return any(new PayloadPathEvaluator(condition.key()), FieldPredicates::isOrHasNull, false);
  }

  /**
   * Compiles a field condition. If values_count, is_empty or is_null is present, only the first of
   * them, in that order, is evaluated. Otherwise the match, range and geo clauses are combined with
   * OR.
   */
  static CborObjectPredicate field(Condition.Field field) {
    var path = new PayloadPathEvaluator(field.key());
    if (field.valuesCount() != null) {
      var count = field.valuesCount();
      return any(path, (bytes, at) -> within(count(bytes, at), count), within(0, count));
    }
    if (field.isEmpty() != null) {
      boolean wanted = field.isEmpty();
      return any(path, (bytes, at) -> isNullOrEmptyArray(bytes, at) == wanted, wanted);
    }
    if (field.isNull() != null) {
      boolean wanted = field.isNull();
      return any(path, (bytes, at) -> isOrHasNull(bytes, at) == wanted, !wanted);
    }
    var tests = ValuePredicates.of(field);
    var test = tests.size() == 1 ? tests.getFirst() : anyOf(tests.toArray(ValuePredicate[]::new));
    return anyValue(field.key(), test);
  }

  /** Matches if a value at the path, or an element of an array there, passes the test. */
  static CborObjectPredicate anyValue(JsonPath key, ValuePredicate test) {
    return any(new PayloadPathEvaluator(key), (bytes, at) -> isOrHas(bytes, at, test), false);
  }

  private static CborObjectPredicate any(
      PayloadPathEvaluator path, Visitor visitor, boolean whenMissing) {
    return (bytes, at) ->
        switch (path.visit(bytes, at, visitor)) {
          case NOTHING -> whenMissing;
          case SEEN -> false;
          case STOPPED -> true;
        };
  }

  private static CborObjectPredicate none(PayloadPathEvaluator path, Visitor visitor) {
    return (bytes, at) -> path.visit(bytes, at, visitor) != Outcome.STOPPED;
  }

  private static ValuePredicate anyOf(ValuePredicate[] tests) {
    return (bytes, at) -> {
      for (var test : tests) {
        if (test.test(bytes, at)) {
          return true;
        }
      }
      return false;
    };
  }

  /** Tests the CBOR value at offset {@code at}, or each direct element if it is an array. */
  private static boolean isOrHas(byte[] bytes, int at, ValuePredicate test) {
    if (!Cbor.isArray(bytes, at)) {
      return test.test(bytes, at);
    }
    int element = Cbor.content(bytes, at);
    for (int i = Cbor.count(bytes, at); i > 0; i--) {
      if (test.test(bytes, element)) {
        return true;
      }
      element = Cbor.skip(bytes, element);
    }
    return false;
  }

  private static boolean isOrHasNull(byte[] bytes, int at) {
    return isOrHas(bytes, at, Cbor::isNull);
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

  private static boolean within(long count, ValuesCount bounds) {
    return (bounds.lt() == null || count < bounds.lt())
        && (bounds.lte() == null || count <= bounds.lte())
        && (bounds.gt() == null || count > bounds.gt())
        && (bounds.gte() == null || count >= bounds.gte());
  }
}
