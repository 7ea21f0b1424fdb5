package io.sampo.cluster.data.strict;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.Match;
import io.sampo.storage.model.Expression;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.StrictModeConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Enforces strict mode's limits on the size of filters, and on the payload indexes that filters and
 * formulas require.
 *
 * @param indexes the payload indexes by field path, without a trailing {@code []}
 */
record FilterLimits(StrictModeConfig limits, Map<JsonPath, List<FieldSchema>> indexes) {
  private static final String OTHER_FILTER =
      "Create an index for this key or use a different filter.";
  private static final String OTHER_FORMULA =
      "Create an index for this key or use a different formula expression.";
  private static final String SCORE = "$score";

  static FilterLimits of(StrictModeConfig limits, Map<String, FieldSchema> indexes) {
    var byField = new HashMap<JsonPath, List<FieldSchema>>();
    indexes.forEach((field, schema) ->
        byField.computeIfAbsent(JsonPath.of(field).each(), _ -> new ArrayList<>()).add(schema));
    return new FilterLimits(limits, byField);
  }

  /**
   * Rejects a filter that is too large. If {@code unindexedAllowed} is false, also rejects a filter
   * on a field that lacks a suitable payload index.
   */
  void check(@Nullable Filter filter, @Nullable Boolean unindexedAllowed) {
    if (filter == null) {
      return;
    }
    checkSize(filter);
    if (Boolean.FALSE.equals(unindexedAllowed)) {
      missing(filter, (key, need) -> reject(key, need, OTHER_FILTER));
    }
  }

  /** Checks only the number and size of a filter's conditions. */
  void checkSize(Filter filter) {
    var most = limits.filterMaxConditions();
    long conditions = conditions(filter);
    if (most != null && conditions > most) {
      throw StrictMode.rejected(
          "Filter condition limit reached (%d > %d)".formatted(conditions, most),
          "Reduce the amount of conditions of your filter.");
    }
    var largest = limits.conditionMaxSize();
    if (largest != null) {
      leaves(filter, null, leaf -> checkSize(leaf.condition(), largest));
    }
  }

  private static void checkSize(Condition condition, long largest) {
    long size = size(condition);
    if (size > largest) {
      throw StrictMode.rejected(
          "Condition size limit reached (%d > %d)".formatted(size, largest),
          "Reduce the size of your condition.");
    }
  }

  /** Applies {@code require_tenant_filter} to the top-level filter of a read. */
  void checkTenant(@Nullable Filter filter) {
    if (!Boolean.TRUE.equals(limits.requireTenantFilter())
        || (filter != null
            && filter.must() != null
            && filter.must().stream().anyMatch(this::selectsTenants))) {
      return;
    }
    var keys =
        indexes.keySet().stream().filter(this::isTenantKey).map(JsonPath::text).sorted().toList();
    if (!keys.isEmpty()) {
      throw StrictMode.rejected(
          "Tenant filter required for one of the following keys: " + keys,
          "Add a `match` condition with `value` or `any` to the top-level `must` of the filter.");
    }
  }

  boolean isTenantKey(JsonPath key) {
    return of(key).stream().anyMatch(index -> Boolean.TRUE.equals(index.params().isTenant()));
  }

  private boolean selectsTenants(Condition condition) {
    if (!(condition instanceof Condition.Field field) || !isTenantKey(field.key())) {
      return false;
    }
    return switch (field.match()) {
      // The match must be the only clause. Another clause could match other tenants' points.
      case Match.Keyword _, Match.Int _, Match.Bool _, Match.AnyKeyword _, Match.AnyInt _ ->
          field.equals(
              new Condition.Field(
                  field.key(), field.match(), null, null, null, null, null, null, null, null));
      case Match.ExceptKeyword _,
          Match.ExceptInt _,
          Match.Text _,
          Match.TextAny _,
          Match.Phrase _,
          Match.Prefix _,
          Match.Substring _ ->
          false;
      case null -> false;
    };
  }

  /** Rejects a score formula that uses a field without a suitable payload index. */
  void checkIndexes(Expression formula) {
    switch (formula) {
      case Expression.Constant _, Expression.Datetime _ -> {}
      case Expression.Variable(var name) -> {
        if (!name.startsWith(SCORE)) {
          JsonPath.parse(name).ifPresent(path -> need(path, PayloadIndexRequirement.VARIABLE));
        }
      }
      case Expression.Test(var condition) ->
          leaves(
              condition,
              null,
              leaf -> missing(leaf, (key, need) -> reject(key, need, OTHER_FORMULA)));
      case Expression.GeoDistance(_, var to) -> need(to, PayloadIndexRequirement.GEO);
      case Expression.DatetimeKey(var key) -> need(key, PayloadIndexRequirement.DATETIME);
      case Expression.Apply(_, var argument) -> checkIndexes(argument);
      case Expression.Decay decay -> {
        checkIndexes(decay.x());
        if (decay.target() != null) {
          checkIndexes(decay.target());
        }
      }
      case Expression.Mult(var factors) -> factors.forEach(this::checkIndexes);
      case Expression.Sum(var terms) -> terms.forEach(this::checkIndexes);
      case Expression.Max(var operands) -> operands.forEach(this::checkIndexes);
      case Expression.Min(var operands) -> operands.forEach(this::checkIndexes);
      case Expression.Div(var left, var right, _) -> {
        checkIndexes(left);
        checkIndexes(right);
      }
      case Expression.Pow(var base, var exponent) -> {
        checkIndexes(base);
        checkIndexes(exponent);
      }
    }
  }

  private void need(JsonPath key, PayloadIndexRequirement need) {
    if (!has(key, need)) {
      reject(key, need, OTHER_FORMULA);
    }
  }

  private static void reject(JsonPath key, PayloadIndexRequirement need, String help) {
    throw StrictMode.rejected(
        "Index required but not found for \"%s\" of one of the following types: %s"
            .formatted(key, need),
        help);
  }

  /**
   * Calls {@code each} for every field in the filter that has no payload index suitable for its
   * condition.
   */
  void missing(Filter filter, BiConsumer<JsonPath, PayloadIndexRequirement> each) {
    leaves(filter, null, leaf -> missing(leaf, each));
  }

  boolean has(JsonPath key, PayloadIndexRequirement need) {
    return need.isMetBy(of(key));
  }

  /** Returns the payload indexes of a field. */
  List<FieldSchema> of(JsonPath key) {
    return indexes.getOrDefault(key.each(), List.of());
  }

  /** Counts the leaf conditions of a filter, including nested filters. */
  static long conditions(@Nullable Filter filter) {
    if (filter == null) {
      return 0;
    }
    var found = new long[1];
    leaves(filter, null, _ -> found[0]++);
    return found[0];
  }

  /** Returns the payload fields that a filter's field conditions refer to. */
  static List<JsonPath> keys(Filter filter) {
    var keys = new ArrayList<JsonPath>();
    leaves(
        filter,
        null,
        leaf -> {
          if (leaf.condition() instanceof Condition.Field field) {
            keys.add(leaf.key(field.key()));
          }
        });
    return keys;
  }

  /** A leaf condition and the path of its enclosing nested condition, if any. */
  private record Leaf(Condition condition, @Nullable JsonPath array) {
    JsonPath key(JsonPath inner) {
      return array == null ? inner : inner.under(array.each());
    }
  }

  private void missing(Leaf leaf, BiConsumer<JsonPath, PayloadIndexRequirement> each) {
    BiConsumer<JsonPath, PayloadIndexRequirement> needed =
        (key, need) -> {
          if (!has(key, need)) {
            each.accept(key, need);
          }
        };
    switch (leaf.condition()) {
      case Condition.Field field ->
          PayloadIndexRequirement.of(field)
              .ifPresent(need -> needed.accept(leaf.key(field.key()), need));
      case Condition.IsEmpty(var key) -> needed.accept(leaf.key(key), PayloadIndexRequirement.ANY);
      case Condition.IsNull(var key) -> needed.accept(leaf.key(key), PayloadIndexRequirement.ANY);
      case Condition.HasId _,
          Condition.HasVector _,
          Condition.Slice _,
          Condition.HashIn _,
          Condition.Nested _,
          Condition.Sub _ -> {}
    }
  }

  private static void leaves(Filter filter, @Nullable JsonPath array, Consumer<Leaf> each) {
    filter.conditions().forEach(condition -> leaves(condition, array, each));
  }

  private static void leaves(Condition condition, @Nullable JsonPath array, Consumer<Leaf> each) {
    switch (condition) {
      case Condition.Sub(var inner) -> leaves(inner, array, each);
      case Condition.Nested(var key, var inner) ->
          leaves(inner, array == null ? key : key.under(array.each()), each);
      case Condition.Field _,
          Condition.IsEmpty _,
          Condition.IsNull _,
          Condition.HasId _,
          Condition.HasVector _,
          Condition.Slice _,
          Condition.HashIn _ ->
          each.accept(new Leaf(condition, array));
    }
  }

  /** Returns the number of values in a condition. */
  private static long size(Condition condition) {
    return switch (condition) {
      case Condition.HasId(var ids) -> ids.size();
      case Condition.Field field ->
          switch (field.match()) {
            case Match.AnyKeyword(var values) -> values.size();
            case Match.AnyInt(var values) -> values.size();
            case Match.ExceptKeyword(var values) -> values.size();
            case Match.ExceptInt(var values) -> values.size();
            case null -> 1;
            case Match.Keyword _,
                Match.Int _,
                Match.Bool _,
                Match.Text _,
                Match.TextAny _,
                Match.Phrase _,
                Match.Prefix _,
                Match.Substring _ ->
                1;
          };
      case Condition.IsEmpty _,
          Condition.IsNull _,
          Condition.HasVector _,
          Condition.Slice _,
          Condition.HashIn _,
          Condition.Nested _,
          Condition.Sub _ ->
          1;
    };
  }
}
