package io.sampo.storage.filter;

import io.sampo.storage.index.field.SegmentPayloadIndexes;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.Match;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.payload.CborPredicate;
import io.sampo.storage.schema.FieldSchema;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Compiles a nested filter that nested indexes decide into a predicate on payloads. The predicate
 * agrees with the lookup of {@link NestedFilterPlan}, but its cost does not grow with the segment.
 */
final class NestedIndexPredicates {
  private final SegmentPayloadIndexes indexes;
  private final Map<JsonPath, FieldSchema> schemas;
  private final JsonPath array;
  private final FilterCompileBudget limits;
  private final IdentityHashMap<Condition.Field, CborPredicate> fields = new IdentityHashMap<>();

  private NestedIndexPredicates(
      SegmentPayloadIndexes indexes, JsonPath array, FilterCompileBudget limits) {
    this.indexes = indexes;
    this.array = array;
    this.limits = limits;
    schemas = indexes.schemas();
  }

  /** Returns the predicate, or {@code null} if one of the conditions has to be looked up. */
  static @Nullable CborPredicate of(
      Condition.Nested nested, SegmentPayloadIndexes indexes, FilterCompileBudget limits) {
    var compiler = new NestedIndexPredicates(indexes, nested.key().each(), limits);
    return compiler.compile(nested.filter())
        ? new ArrayElementPredicates(
                limits, field -> Objects.requireNonNull(compiler.fields.get(field)))
            .nested(nested)
        : null;
  }

  private boolean compile(Filter filter) {
    return filter.minShould() == null && filter.conditions().allMatch(this::compile);
  }

  private boolean compile(Condition condition) {
    limits.deadline().check();
    if (condition instanceof Condition.Sub(var filter)) {
      return compile(filter);
    }
    if (!(condition instanceof Condition.Field field)
        || !NestedFilterPlan.hasOneClause(field)
        || !NestedFilterPlan.isExact(field)) {
      return false;
    }
    var test = predicate(field);
    if (test != null) {
      fields.put(field, test);
    }
    return test != null;
  }

  private @Nullable CborPredicate predicate(Condition.Field field) {
    var rooted = NestedFilterPlan.fromRoot(field, array);
    var schema = schemas.get(rooted.key());
    var nestedIn = schema == null ? null : schema.params().nested();
    if (schema == null || nestedIn == null || !JsonPath.of(nestedIn).equals(array)) {
      return null;
    }
    if (field.match() instanceof Match.Bool && schema.type() == FieldSchema.FieldType.BOOL) {
      return FieldPredicates.field(field);
    }
    var matcher = indexes.matcher(asList(rooted));
    return matcher == null ? null : FieldPredicates.anyValue(field.key(), matcher);
  }

  /** Rewrites a match of one keyword as a list, because indexes have matchers only for lists. */
  private static Condition.Field asList(Condition.Field field) {
    if (!(field.match() instanceof Match.Keyword(var value))) {
      return field;
    }
    var list = new Match.AnyKeyword(Set.of(value));
    return new Condition.Field(field.key(), list, null, null, null, null, null, null, null, null);
  }
}
