package io.sampo.storage.filter;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.payload.GeoPredicates;
import io.sampo.storage.shard.Deadline;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * A filter compiled for one segment view. Indexed conditions become row bitmaps eagerly, and the
 * rest become a per-row predicate with the cheapest conditions first. Immutable; does not check
 * whether rows are deleted.
 */
public final class FilterPlan {
  /** Per-row costs of the filter conditions below, relative to one bitmap lookup. */
  private static final int VECTOR_COST = 2;

  private static final int ID_COST = 4;
  private static final int HASH_COST = 8;
  private static final int PAYLOAD_COST = 20;
  private static final int NESTED_COST = 40;

  private static final int UNLOADED_COST = 200;
  private static final int HASH_SAMPLES = 32;

  private final FilterableSegment rows;
  private final int bound;
  private final CompiledClause part;
  private final Deadline deadline;

  private FilterPlan(FilterableSegment rows, int bound, CompiledClause part, Deadline deadline) {
    this.deadline = deadline;
    this.rows = rows;
    this.bound = bound;
    this.part = part;
  }

  /** Compiles a filter. Both the compilation and the plan's tests fail after the deadline. */
  public static FilterPlan of(Filter filter, FilterableSegment rows, Deadline deadline) {
    int bound = rows.rows();
    var limits = new FilterCompileBudget(deadline);
    var part = new Compiler(rows, bound, limits, deadline).filter(filter);
    if (part.exact()) {
      limits.release();
    }
    return new FilterPlan(rows, bound, part, deadline);
  }

  /** Compiles one plan per condition. */
  public static List<FilterPlan> ofEach(
      List<Condition> conditions, FilterableSegment rows, Deadline deadline) {
    int bound = rows.rows();
    return new Compiler(rows, bound, new FilterCompileBudget(deadline), deadline)
        .conditions(conditions).stream()
            .map(part -> new FilterPlan(rows, bound, part, deadline))
            .toList();
  }

  /** Returns true if every row matches, so no test is needed. */
  public boolean matchesAll() {
    return part.exact() && part.cardinality().min() == bound;
  }

  /** Returns a read-only superset of the matching rows, or {@code null} if no index applies. */
  public @Nullable RoaringBitmap candidates() {
    return part.candidates();
  }

  /** Returns true if {@link #candidates} are exactly the matching rows. */
  public boolean exact() {
    return part.exact();
  }

  /**
   * Creates a single-thread predicate that is true for rows that match the whole filter.
   *
   * @param payloads loads a row's payload on the calling thread
   */
  public RowPredicate newTest(IntFunction<Payload> payloads) {
    var current = new FilterRowCursor(rows, payloads, deadline);
    int cost = part.cost();
    var test = part.test();
    return row -> {
      current.moveTo(row);
      current.addWork(cost);
      return test.test(current);
    };
  }

  public Cardinality estimate() {
    return part.cardinality();
  }

  private record Compiler(
      FilterableSegment rows, int bound, FilterCompileBudget limits, Deadline deadline) {

    /** Compiles a filter. Unlike in a nested filter, an empty {@code should} matches everything. */
    CompiledClause filter(Filter filter) {
      var clauses = new ArrayList<CompiledClause>();
      if (filter.must() != null) {
        clauses.addAll(conditions(filter.must()));
      }
      if (filter.should() != null && !filter.should().isEmpty()) {
        clauses.add(CompiledClause.or(conditions(filter.should()), bound));
      }
      if (filter.mustNot() != null) {
        clauses.addAll(CompiledClause.none(conditions(filter.mustNot()), bound));
      }
      if (filter.minShould() != null) {
        var minShould = filter.minShould();
        clauses.add(
            CompiledClause.atLeast(
                conditions(minShould.conditions()), minShould.minCount(), bound));
      }
      return CompiledClause.and(clauses, bound);
    }

    private List<CompiledClause> conditions(List<Condition> conditions) {
      var parts = new ArrayList<CompiledClause>(conditions.size());
      for (var condition : conditions) {
        limits.addCondition();
        var part = condition(condition);
        if (part.candidates() != null) {
          limits.addBitmap(part.candidates());
        }
        parts.add(part);
      }
      return parts;
    }

    private CompiledClause condition(Condition condition) {
      var unloadedBefore = rows.indexes().unloadedFor(condition);
      var known = rows.indexes().rows(condition, bound);
      if (known != null) {
        return CompiledClause.exactly(rows.withUpdates(condition, known, deadline));
      }
      // The writer may load or unload the index between these calls.
      var unloaded =
          unloadedBefore.isEmpty() ? rows.indexes().unloadedFor(condition) : unloadedBefore;
      if (!unloaded.isEmpty()) {
        return CompiledClause.tested(
            row -> RowAsSegmentAdapter.matches(condition, row, unloaded),
            UNLOADED_COST,
            Cardinality.unknown(bound));
      }
      return switch (condition) {
        case Condition.Field field -> field(field);
        case Condition.IsEmpty isEmpty ->
            payload(isEmpty, FieldPredicates.isEmpty(isEmpty), PAYLOAD_COST);
        case Condition.IsNull isNull ->
            payload(isNull, FieldPredicates.isNull(isNull), PAYLOAD_COST);
        case Condition.Nested nested -> nested(nested);
        case Condition.HasId hasId -> hasId(hasId);
        case Condition.HasVector(var name) ->
            CompiledClause.tested(
                row -> row.hasVector(name), VECTOR_COST, Cardinality.unknown(bound));
        case Condition.Slice(var total, var index) ->
            CompiledClause.tested(
                row -> PointIdSliceHash.isIn(row.id(), total, index),
                HASH_COST,
                new Cardinality(0, Long.divideUnsigned(bound, total), bound));
        case Condition.HashIn ranges -> hashIn(ranges);
        case Condition.Sub(var filter) -> filter(filter);
      };
    }

    /** Compiles a field condition. The geo index prefilters large polygons by bounding box. */
    private CompiledClause field(Condition.Field field) {
      var tested = payload(field, FieldPredicates.field(field), PAYLOAD_COST);
      if (field.geoPolygon() == null || !NestedFilterPlan.hasOneClause(field)) {
        return tested;
      }
      var box = GeoPredicates.bounds(field.geoPolygon());
      var inBox =
          new Condition.Field(field.key(), null, null, null, box, null, null, null, null, null);
      var candidates = rows.indexes().rows(inBox, bound);
      return candidates == null
          ? tested
          : tested.among(rows.withUpdates(inBox, candidates, deadline));
    }

    private CompiledClause hashIn(Condition.HashIn ranges) {
      var known = rows.rowsIn(ranges);
      return known != null
          ? CompiledClause.exactly(known)
          : CompiledClause.tested(
              row -> PointIdShardingHash.isIn(PointIdShardingHash.of(row.id()), ranges),
              HASH_COST,
              sampled(ranges));
    }

    /**
     * Estimates from a sample of ids how many rows lie in the given hash ring ranges. The estimate
     * is used to choose the ef of an HNSW search.
     */
    private Cardinality sampled(Condition.HashIn ranges) {
      int count = Math.min(bound, HASH_SAMPLES);
      long inside = 0;
      for (long i = 0; i < count; i++) {
        inside +=
            PointIdShardingHash.isIn(
                    PointIdShardingHash.of(rows.id((int) (i * bound / count))), ranges)
                ? 1
                : 0;
      }
      return new Cardinality(0, inside * bound / Math.max(1, count), bound);
    }

    private CompiledClause nested(Condition.Nested nested) {
      var known = NestedFilterPlan.of(nested, rows, bound, limits);
      var looked = payload(nested, new ArrayElementPredicates(limits).nested(nested), NESTED_COST);
      if (known == null) {
        return looked;
      }
      var current = rows.withUpdates(nested, known.rows(), deadline);
      return known.exact() ? CompiledClause.exactly(current) : looked.among(current);
    }

    private CompiledClause hasId(Condition.HasId hasId) {
      var ids = hasId.ids();
      var known = rows.rowsOf(ids);
      if (known != null) {
        known.remove(bound, 1L << 32);
        return CompiledClause.exactly(known);
      }
      long expected = Math.min(ids.size(), bound);
      return CompiledClause.tested(
          row -> ids.contains(row.id()), ID_COST, new Cardinality(0, expected, bound));
    }

    private CompiledClause payload(Condition condition, CborObjectPredicate test, int cost) {
      long size = ConditionCost.of(condition);
      return CompiledClause.tested(
          row -> {
            byte[] payload = row.payload();
            row.addWork(size * payload.length);
            return test.test(payload, 0);
          },
          cost,
          Cardinality.unknown(bound));
    }
  }
}
