package io.sampo.storage.filter;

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
 * Finds the rows for a {@code nested} filter from payload indexes. Indexes with an entry per array
 * element decide the filter without reading payloads if they cover all conditions. Ordinary indexes
 * only narrow down the candidate rows.
 */
record NestedFilterPlan(
    FilterableSegment rows, int bound, JsonPath array, FilterCompileBudget limits) {

  /** The candidate rows that indexes yield, and whether all of them match. */
  record IndexedRows(RoaringBitmap rows, boolean exact) {}

  /** Returns the rows below {@code bound} that may match, or {@code null} if no index applies. */
  static @Nullable IndexedRows of(
      Condition.Nested nested, FilterableSegment rows, int bound, FilterCompileBudget limits) {
    var plan = new NestedFilterPlan(rows, bound, nested.key().each(), limits);
    var elements = rows.indexes().elements(plan.array);
    if (elements != null) {
      var known = new ByElement(plan, elements.below(bound)).filter(nested.filter());
      if (known != null) {
        return new IndexedRows(elements.rowsOf(known.rows), known.exact);
      }
    }
    return plan.byRow(nested.filter());
  }

  /**
   * Returns the candidate rows for a nested filter. In these rows, every indexed {@code must}
   * condition matches some array element, though not necessarily the same one.
   */
  private @Nullable IndexedRows byRow(Filter filter) {
    RoaringBitmap all = null;
    for (var condition : filter.must() == null ? List.<Condition>of() : filter.must()) {
      if (condition instanceof Condition.Field field && isSafeForAnyIndexType(field)) {
        limits.deadline().check();
        var found = rows.indexes().rows(fromRoot(field, array), bound);
        if (found != null) {
          all = all == null ? found : RoaringBitmap.and(all, found);
        }
      }
    }
    return all == null ? null : new IndexedRows(all, false);
  }

  /**
   * Returns true if an index lookup for this condition cannot miss a matching row, whatever the
   * type of the payload index.
   */
  private static boolean isSafeForAnyIndexType(Condition.Field field) {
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
          // Range conditions are unsafe, because an integer index omits fractional values.
          case null -> field.range() == null;
        };
  }

  /** Returns true if the condition sets exactly one match, range or geo clause, and no other. */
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

  /** Returns a condition on the array's elements with a path that starts at the payload root. */
  static Condition.Field fromRoot(Condition.Field field, JsonPath array) {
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

  /** Matches a nested filter by combining index bitmaps with one bit per array element. */
  private record ByElement(NestedFilterPlan plan, int count) {

    @Nullable IndexedRows filter(Filter filter) {
      var clauses = new ArrayList<@Nullable IndexedRows>();
      if (filter.must() != null) {
        filter.must().forEach(condition -> clauses.add(charged(condition(condition))));
      }
      if (filter.should() != null) {
        clauses.add(any(filter.should()));
      }
      if (filter.mustNot() != null) {
        filter.mustNot().forEach(condition -> clauses.add(charged(not(condition(condition)))));
      }
      if (filter.minShould() != null) {
        clauses.add(null);
      }
      return all(clauses);
    }

    private @Nullable IndexedRows charged(@Nullable IndexedRows clause) {
      if (clause != null) {
        plan.limits.addBitmap(clause.rows);
      }
      return clause;
    }

    private @Nullable IndexedRows condition(Condition condition) {
      plan.limits.deadline().check();
      return switch (condition) {
        case Condition.Field field when isExact(field) -> matching(field);
        case Condition.IsEmpty(var key) when isSingle(key) -> matching(isEmpty(key));
        case Condition.IsNull(var key) -> matching(isNull(key));
        case Condition.Sub(var filter) -> filter(filter);
        case Condition.HasId _, Condition.HasVector _, Condition.Slice _, Condition.HashIn _ ->
            exactly(new RoaringBitmap());
        case Condition.Field _, Condition.IsEmpty _, Condition.Nested _ -> null;
      };
    }

    private @Nullable IndexedRows matching(Condition.Field field) {
      return exactly(
          plan.rows.indexes().elements(plan.array, fromRoot(field, plan.array), plan.bound));
    }

    private static Condition.Field isEmpty(JsonPath key) {
      return new Condition.Field(key, null, null, null, null, null, null, null, true, null);
    }

    private static Condition.Field isNull(JsonPath key) {
      return new Condition.Field(key, null, null, null, null, null, null, null, null, true);
    }

    private static @Nullable IndexedRows exactly(@Nullable RoaringBitmap elements) {
      return elements == null ? null : new IndexedRows(elements, true);
    }

    private @Nullable IndexedRows not(@Nullable IndexedRows part) {
      return part == null || !part.exact ? null : exactly(RoaringBitmap.flip(part.rows, 0L, count));
    }

    /**
     * Intersects the index lookup results of several conditions. A {@code null} entry stands for a
     * condition without an index. It is skipped, so the result may then include rows that do not
     * match.
     */
    private @Nullable IndexedRows all(List<@Nullable IndexedRows> parts) {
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
      return all == null ? null : new IndexedRows(all, exact);
    }

    private @Nullable IndexedRows any(List<Condition> conditions) {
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
      return new IndexedRows(any, exact);
    }
  }

  /**
   * Returns true if a nested index gives exact results for this condition, so that no payloads need
   * to be read.
   */
  static boolean isExact(Condition.Field field) {
    if (field.isEmpty() != null || field.isNull() != null) {
      return field.valuesCount() == null && isSingle(field.key());
    }
    return hasOneClause(field)
        && !(field.match() instanceof Match.ExceptKeyword)
        && !(field.match() instanceof Match.ExceptInt);
  }

  /** Returns true if the path selects at most one value. */
  private static boolean isSingle(JsonPath path) {
    return path.steps().stream().noneMatch(Step.Each.class::isInstance);
  }
}
