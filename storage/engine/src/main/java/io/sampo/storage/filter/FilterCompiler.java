package io.sampo.storage.filter;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.payload.CborPredicate;
import io.sampo.storage.payload.GeoPredicates;
import io.sampo.storage.schema.FieldSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Compiles filters for one segment. A conjunction leads with the clause that is cheapest to look
 * up. Later clauses are evaluated only for the remaining rows, and per row if those are few, so a
 * broad condition adds little to the cost of a narrow one.
 *
 * @param scope the candidates of the enclosing conjunctions, or {@code null} for all rows; a
 *     compiled clause may be wrong for other rows
 */
record FilterCompiler(
    FilterableSegment rows,
    int bound,
    FilterCompileBudget limits,
    FilterAccess access,
    @Nullable RoaringBitmap scope) {
  /** Per-row costs of the filter conditions below, relative to one bitmap lookup. */
  private static final int VECTOR_COST = 2;

  private static final int ID_COST = 4;
  private static final int HASH_COST = 8;
  static final int PAYLOAD_COST = 20;
  private static final int NESTED_COST = 40;

  private static final int UNLOADED_COST = 200;

  /** A nested condition's lookup leads if all cost this many times more. It may be in vain. */
  private static final int LEAD_RATIO = 8;

  /** A part of a filter that must hold, and how to compile it for a scope. */
  private record Conjunct(
      List<Condition> conditions,
      BiFunction<FilterCompiler, List<Condition>, List<CompiledClause>> compile) {}

  /** Compiles a filter. Unlike in a nested filter, an empty {@code should} matches everything. */
  CompiledClause filter(Filter filter) {
    var conjuncts = new ArrayList<Conjunct>();
    flatten(filter, conjuncts);
    var clauses = new ArrayList<CompiledClause>();
    var compiler = this;
    List<CompiledClause> previous = List.of();
    for (var conjunct : sortByCost(conjuncts)) {
      compiler = compiler.narrow(previous);
      previous = conjunct.compile.apply(compiler, conjunct.conditions);
      clauses.addAll(previous);
    }
    return CompiledClause.and(clauses, bound);
  }

  private void flatten(Filter filter, List<Conjunct> conjuncts) {
    for (var condition : filter.must() == null ? List.<Condition>of() : filter.must()) {
      limits.addCondition();
      if (condition instanceof Condition.Sub(var inner)) {
        flatten(inner, conjuncts);
      } else {
        conjuncts.add(new Conjunct(List.of(condition), FilterCompiler::conditions));
      }
    }
    if (filter.should() != null && !filter.should().isEmpty()) {
      conjuncts.add(new Conjunct(filter.should(), (compiler, any) -> compiler.atLeast(any, 1)));
    }
    if (filter.mustNot() != null) {
      conjuncts.add(new Conjunct(filter.mustNot(), FilterCompiler::none));
    }
    var minShould = filter.minShould();
    if (minShould != null) {
      conjuncts.add(
          new Conjunct(
              minShould.conditions(),
              (compiler, some) -> compiler.atLeast(some, minShould.minCount())));
    }
  }

  private List<Conjunct> sortByCost(List<Conjunct> conjuncts) {
    if (conjuncts.size() < 2) {
      return conjuncts;
    }
    return conjuncts.stream()
        .map(conjunct -> Map.entry(lookupCost().of(conjunct.conditions), conjunct))
        .sorted(Map.Entry.comparingByKey())
        .map(Map.Entry::getValue)
        .toList();
  }

  private LookupCost lookupCost() {
    return new LookupCost(rows.indexes(), bound, limits.deadline());
  }

  private FilterCompiler narrow(List<CompiledClause> clauses) {
    var remaining = scope;
    for (var clause : clauses) {
      var candidates = clause.candidates();
      if (candidates != null) {
        remaining = remaining == null ? candidates : RoaringBitmap.and(remaining, candidates);
      }
    }
    return new FilterCompiler(rows, bound, limits, access, remaining);
  }

  private List<CompiledClause> atLeast(List<Condition> conditions, long count) {
    return List.of(CompiledClause.atLeast(conditions(conditions), count, bound));
  }

  private List<CompiledClause> none(List<Condition> conditions) {
    var negated = new FilterCompiler(rows, bound, limits, access.negate(), scope);
    return CompiledClause.none(negated.conditions(conditions), bound);
  }

  List<CompiledClause> conditions(List<Condition> conditions) {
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

  /** Returns true if a test of this cost on the rows in scope beats an index lookup. */
  private boolean prefersTests(Condition condition, int cost) {
    return scope != null
        && access.prefersTests(
            scope.getLongCardinality() * cost / PAYLOAD_COST, lookupCost().of(condition));
  }

  private CompiledClause condition(Condition condition) {
    if (condition instanceof Condition.Field field && field.ignoresIndex()) {
      return field(field);
    }
    if (condition instanceof Condition.Field field && prefersTests(field, PAYLOAD_COST)) {
      if (field.valuesCount() != null) {
        return payload(field, FieldPredicates.field(field), PAYLOAD_COST);
      }
      var matcher = rows.indexes().matcher(field);
      if (matcher != null) {
        return payload(field, FieldPredicates.anyValue(field.key(), matcher), PAYLOAD_COST);
      }
    }
    var unloadedBefore = rows.indexes().unloadedFor(condition);
    var known = rows.indexes().rows(condition, bound, scope);
    if (known != null) {
      return CompiledClause.exactly(rows.withUpdates(condition, known, limits.deadline()));
    }
    // The writer may load or unload the index between these calls.
    var unloaded =
        unloadedBefore.isEmpty() ? rows.indexes().unloadedFor(condition) : unloadedBefore;
    if (!unloaded.isEmpty()) {
      return indexEachRow(condition, unloaded);
    }
    return switch (condition) {
      case Condition.Field field -> field(field);
      case Condition.IsEmpty isEmpty ->
          payload(isEmpty, FieldPredicates.isEmpty(isEmpty), PAYLOAD_COST);
      case Condition.IsNull isNull -> payload(isNull, FieldPredicates.isNull(isNull), PAYLOAD_COST);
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
    var candidates = rows.indexes().rows(inBox, bound, scope);
    return candidates == null
        ? tested
        : tested.among(rows.withUpdates(inBox, candidates, limits.deadline()));
  }

  private CompiledClause hashIn(Condition.HashIn ranges) {
    var known = rows.rowsIn(ranges);
    return known != null
        ? CompiledClause.exactly(known)
        : CompiledClause.tested(
            row -> PointIdShardingHash.isIn(PointIdShardingHash.of(row.id()), ranges),
            HASH_COST,
            Cardinality.unknown(bound));
  }

  private CompiledClause indexEachRow(Condition condition, Map<JsonPath, FieldSchema> schemas) {
    return CompiledClause.tested(
        row -> RowAsSegmentAdapter.matches(condition, row, schemas),
        UNLOADED_COST,
        Cardinality.unknown(bound));
  }

  private CompiledClause nested(Condition.Nested nested) {
    var elements = new ArrayElementPredicates(limits, FieldPredicates::field);
    var looked = payload(nested, elements.nested(nested), NESTED_COST);
    var tested = testedIfCheaper(nested, looked);
    if (tested != null) {
      return tested;
    }
    var lead = leadingRows(nested);
    if (lead != null) {
      tested = narrow(List.of(CompiledClause.exactly(lead))).testedIfCheaper(nested, looked);
      if (tested != null) {
        return tested.among(lead);
      }
    }
    var known = NestedFilterPlan.of(nested, rows, bound, limits);
    if (known == null) {
      return looked;
    }
    var current = rows.withUpdates(nested, known.rows(), limits.deadline());
    return known.exact() ? CompiledClause.exactly(current) : looked.among(current);
  }

  /** Returns a test of the rows in scope, or {@code null} if lookups cost less. */
  private @Nullable CompiledClause testedIfCheaper(Condition.Nested nested, CompiledClause looked) {
    if (!prefersTests(nested, NESTED_COST)) {
      return null;
    }
    // Ordinary indexes only narrow the candidates, whereas nested ones decide what matches.
    if (rows.indexes().elements(nested.key().each()) == null) {
      return looked;
    }
    var test = NestedIndexPredicates.of(nested, rows.indexes(), limits);
    if (test != null) {
      return payload(nested, test, NESTED_COST);
    }
    return prefersTests(nested, UNLOADED_COST)
        ? indexEachRow(nested, rows.indexes().schemasUnder(nested.key()))
        : null;
  }

  /** Returns the candidates of a nested {@code must} that is cheap to look up beside the rest. */
  private @Nullable RoaringBitmap leadingRows(Condition.Nested nested) {
    long allNanos = lookupCost().of(nested);
    if (nested.filter().must() == null || !access.prefersTests(0, allNanos)) {
      return null;
    }
    for (var condition : nested.filter().must()) {
      var alone = new Condition.Nested(nested.key(), Filter.must(condition));
      if (condition instanceof Condition.Field && lookupCost().of(alone) * LEAD_RATIO <= allNanos) {
        var known = NestedFilterPlan.of(alone, rows, bound, limits);
        if (known != null) {
          return rows.withUpdates(alone, known.rows(), limits.deadline());
        }
      }
    }
    return null;
  }

  private CompiledClause hasId(Condition.HasId hasId) {
    var ids = hasId.ids();
    var known = prefersTests(hasId, PAYLOAD_COST) ? null : rows.rowsOf(ids);
    if (known != null) {
      known.remove(bound, 1L << 32);
      return CompiledClause.exactly(known);
    }
    long expected = Math.min(ids.size(), bound);
    return CompiledClause.tested(
        row -> ids.contains(row.id()), ID_COST, new Cardinality(0, expected, bound));
  }

  private CompiledClause payload(Condition condition, CborPredicate test, int cost) {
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
