package io.sampo.storage.filter;

import io.sampo.storage.index.field.ElementRows;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.Match;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.JsonPath.Step;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * What indexes know of a filter on single elements of an array. Indexes within that array tell the
 * elements apart, so that no payload need be read if they know every condition. Others tell at
 * least which rows have such values in any element.
 */
final class NestedPlan {
  private final SegmentRows rows;
  private final int bound;
  private final JsonPath array;
  private final FilterLimits limits;

  private NestedPlan(SegmentRows rows, int bound, JsonPath array, FilterLimits limits) {
    this.limits = limits;
    this.rows = rows;
    this.bound = bound;
    this.array = array;
  }

  /**
   * Rows that may match, or do.
   *
   * @param exact whether all of them match
   */
  record Known(RoaringBitmap rows, boolean exact) {}

  /** {@code null} = no index helps. */
  static @Nullable Known of(
      Condition.Nested nested, SegmentRows rows, int bound, FilterLimits limits) {
    var plan = new NestedPlan(rows, bound, nested.key().each(), limits);
    var elements = rows.indexes().elements(plan.array, bound);
    if (elements != null) {
      var known = new ByElement(plan, elements, elements.count()).filter(nested.filter());
      if (known != null) {
        return new Known(elements.rowsOf(known.rows), known.exact);
      }
    }
    return plan.byRow(nested.filter());
  }

  /** The rows in which each condition that must hold does so for some element. */
  private @Nullable Known byRow(Filter filter) {
    RoaringBitmap all = null;
    for (var condition : filter.must() == null ? List.<Condition>of() : filter.must()) {
      if (condition instanceof Condition.Field field && isSeenByAnyIndex(field)) {
        limits.deadline().check();
        var found = rows.indexes().rows(fromRoot(field), bound);
        if (found != null) {
          all = all == null ? found : RoaringBitmap.and(all, found);
        }
      }
    }
    return all == null ? null : new Known(all, false);
  }

  /** Whether an index that answers leaves out no row that a look at the payload would find. */
  private static boolean isSeenByAnyIndex(Condition.Field field) {
    return hasOneClause(field)
        && switch (field.match()) {
          case Match.Keyword _,
              Match.Int _,
              Match.Bool _,
              Match.Prefix _,
              Match.Substring _,
              Match.AnyKeyword _,
              Match.AnyInt _ ->
              true;
          case Match.Text _,
              Match.TextAny _,
              Match.Phrase _,
              Match.ExceptKeyword _,
              Match.ExceptInt _ ->
              false;
          // An index of integers does not know of fractions.
          case null -> field.range() == null;
        };
  }

  /** Whether the field has one test of its values, and no other clause. */
  static boolean hasOneClause(Condition.Field field) {
    int clauses = 0;
    clauses += field.match() == null ? 0 : 1;
    clauses += field.range() == null ? 0 : 1;
    clauses += field.datetimeRange() == null ? 0 : 1;
    clauses += field.geoRadius() == null ? 0 : 1;
    clauses += field.geoBoundingBox() == null ? 0 : 1;
    clauses += field.geoPolygon() == null ? 0 : 1;
    return clauses == 1
        && field.valuesCount() == null
        && field.isEmpty() == null
        && field.isNull() == null;
  }

  private Condition.Field fromRoot(Condition.Field field) {
    return new Condition.Field(
        field.key().under(array),
        field.match(),
        field.range(),
        field.datetimeRange(),
        field.geoBoundingBox(),
        field.geoRadius(),
        field.geoPolygon(),
        field.valuesCount(),
        field.isEmpty(),
        field.isNull());
  }

  /** The same as {@link ElementTests}, in bitmaps of elements. */
  private record ByElement(NestedPlan plan, ElementRows elements, int count) {

    @Nullable Known filter(Filter filter) {
      var clauses = new ArrayList<@Nullable Known>();
      if (filter.must() != null) {
        filter.must().forEach(condition -> clauses.add(kept(condition(condition))));
      }
      if (filter.should() != null) {
        clauses.add(any(filter.should()));
      }
      if (filter.mustNot() != null) {
        filter.mustNot().forEach(condition -> clauses.add(kept(not(condition(condition)))));
      }
      if (filter.minShould() != null) {
        clauses.add(null);
      }
      return all(clauses);
    }

    private @Nullable Known kept(@Nullable Known clause) {
      if (clause != null) {
        plan.limits.addBitmap(clause.rows);
      }
      return clause;
    }

    private @Nullable Known condition(Condition condition) {
      plan.limits.deadline().check();
      return switch (condition) {
        case Condition.Field field when isExact(field) ->
            exactly(elements.matching(plan.fromRoot(field)));
        case Condition.IsEmpty(var key) when isSingle(key) ->
            exactly(elements.matching(plan.fromRoot(isEmpty(key))));
        case Condition.IsNull(var key) -> exactly(elements.matching(plan.fromRoot(isNull(key))));
        case Condition.Sub(var filter) -> filter(filter);
        case Condition.HasId _, Condition.HasVector _, Condition.Slice _, Condition.HashIn _ ->
            exactly(new RoaringBitmap());
        case Condition.Field _, Condition.IsEmpty _, Condition.Nested _ -> null;
      };
    }

    private static Condition.Field isEmpty(JsonPath key) {
      return new Condition.Field(key, null, null, null, null, null, null, null, true, null);
    }

    private static Condition.Field isNull(JsonPath key) {
      return new Condition.Field(key, null, null, null, null, null, null, null, null, true);
    }

    private static @Nullable Known exactly(@Nullable RoaringBitmap elements) {
      return elements == null ? null : new Known(elements, true);
    }

    private @Nullable Known not(@Nullable Known part) {
      return part == null || !part.exact ? null : exactly(RoaringBitmap.flip(part.rows, 0L, count));
    }

    /** Those that are known narrow it down. */
    private @Nullable Known all(List<@Nullable Known> parts) {
      if (parts.isEmpty()) {
        return exactly(RoaringBitmap.bitmapOfRange(0, count));
      }
      RoaringBitmap all = null;
      boolean exact = true;
      for (var part : parts) {
        exact &= part != null && part.exact;
        if (part != null) {
          all = all == null ? part.rows : RoaringBitmap.and(all, part.rows);
        }
      }
      return all == null ? null : new Known(all, exact);
    }

    private @Nullable Known any(List<Condition> conditions) {
      var any = new RoaringBitmap();
      boolean exact = true;
      for (var condition : conditions) {
        var part = condition(condition);
        if (part == null) {
          return null;
        }
        any.or(part.rows);
        exact &= part.exact;
      }
      return new Known(any, exact);
    }
  }

  /** Whether an index within the array says of an element what a look at it would say. */
  private static boolean isExact(Condition.Field field) {
    if (field.isEmpty() != null || field.isNull() != null) {
      return field.valuesCount() == null && isSingle(field.key());
    }
    return hasOneClause(field)
        && !(field.match() instanceof Match.ExceptKeyword)
        && !(field.match() instanceof Match.ExceptInt);
  }

  /** Whether there is at most one value at the path. */
  private static boolean isSingle(JsonPath path) {
    return path.steps().stream().noneMatch(Step.Each.class::isInstance);
  }
}
