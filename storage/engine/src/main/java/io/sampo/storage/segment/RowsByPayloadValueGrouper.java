package io.sampo.storage.segment;

import io.sampo.storage.index.field.SegmentPayloadIndexes;
import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.FacetValue;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.schema.FieldSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Groups rows by the value of a payload field, such as a tenant id. Per-group graphs (Qdrant's
 * {@code payload_m}) link each row only to rows of the same group.
 */
public final class RowsByPayloadValueGrouper {
  /**
   * Minimum number of rows for which a group gets a graph. For smaller groups, a scan is as fast as
   * a graph search.
   */
  static final int MIN_GROUP_ROWS = 1_000;

  private RowsByPayloadValueGrouper() {}

  /** Returns the field to group rows by: the tenant field, else the first exact-match index. */
  private static Map.@Nullable Entry<JsonPath, FieldSchema> field(
      Map<JsonPath, FieldSchema> schemas) {
    Map.Entry<JsonPath, FieldSchema> first = null;
    for (var field : schemas.entrySet()) {
      var params = field.getValue().params();
      if (Boolean.TRUE.equals(params.isTenant())) {
        return field;
      }
      if (first == null && !Boolean.FALSE.equals(params.enableHnsw()) && isMatched(field)) {
        first = field;
      }
    }
    return first;
  }

  private static boolean isMatched(Map.Entry<JsonPath, FieldSchema> field) {
    return field.getValue().params().nested() == null
        && switch (field.getValue().type()) {
          case KEYWORD, INTEGER, BOOL, UUID -> true;
          case FLOAT, GEO, TEXT, DATETIME -> false;
        };
  }

  /**
   * Returns true if updating these top-level payload keys may change which {@code payload_m} graph
   * a row belongs to.
   */
  public static boolean changesGroup(
      Set<String> keys, Segment segment, VectorIndexPolicy indexing) {
    for (var vector : segment.layout().slots()) {
      if (Objects.requireNonNullElse(indexing.hnsw(vector).payloadM(), 0L) > 0) {
        var field = field(segment.indexes().schemas());
        return field != null && keys.contains(field.getKey().root());
      }
    }
    return false;
  }

  /**
   * Returns true if a per-tenant ({@code payload_m}) graph may be outdated, because updates have
   * changed the payload field that it groups rows by. This can happen while grouping is disabled or
   * uses another field.
   */
  public static boolean isStale(
      GraphIndex graph, SegmentPayloadIndexes indexes, PointInTimePayloadReader payloads) {
    var field = graph.settings().group() == 0 ? null : field(indexes.schemas());
    return field != null && payloads.mayHaveChanged(field.getKey());
  }

  /** Returns a hash of the payload field that {@code payload_m} graphs group by, or 0. */
  static int key(Map<JsonPath, FieldSchema> schemas) {
    var field = field(schemas);
    return field == null ? 0 : key(field.getKey(), field.getValue());
  }

  private static int key(JsonPath field, FieldSchema schema) {
    return (schema.type().name() + ' ' + field).hashCode() | 1;
  }

  /**
   * Groups rows by payload value and returns the groups that are large enough for their own graph.
   * Returns an empty list if any row has several values.
   *
   * @param rows the rows that have the vector
   */
  static List<int[]> of(SegmentPayloadIndexes indexes, int[] rows) {
    var field = field(indexes.schemas());
    if (field == null || rows.length == 0) {
      return List.of();
    }
    var path = field.getKey();
    var values = new ArrayList<FacetValue>();
    var counted = new long[1];
    var facets = indexes.facets(path, null, null);
    if (facets == null) {
      return List.of();
    }
    facets.forEach(hit -> {
      counted[0] += hit.count();
      if (hit.count() >= MIN_GROUP_ROWS) {
        values.add(hit.value());
      }
    });
    if (counted[0] > indexes.rowsWithValue(path, Integer.MAX_VALUE)) {
      return List.of();
    }
    var with = RoaringBitmap.bitmapOf(rows);
    var groups = new ArrayList<int[]>();
    for (var value : values) {
      var group = indexes.rows(equal(path, value), rows[rows.length - 1] + 1);
      if (group != null) {
        group.and(with);
        groups.add(group.toArray());
      }
    }
    return groups;
  }

  private static Condition equal(JsonPath field, FacetValue value) {
    var match =
        switch (value) {
          case FacetValue.Text(var text) -> new Condition.Match.Keyword(text);
          case FacetValue.Int(var number) -> new Condition.Match.Int(number);
          case FacetValue.Bool(var bool) -> new Condition.Match.Bool(bool);
        };
    return new Condition.Field(field, match, null, null, null, null, null, null, null, null);
  }

  /**
   * Returns the rows of the tenant, or other payload value, to which the filter restricts a search.
   * Returns {@code null} unless that value has its own HNSW graph ({@code payload_m}).
   *
   * @param key hash of the payload field by which the graph was grouped
   */
  public static @Nullable RoaringBitmap of(Filter filter, SegmentView view, int key) {
    for (var condition : filter.must() == null ? List.<Condition>of() : filter.must()) {
      if (condition instanceof Condition.Sub(var inner)) {
        var group = of(inner, view, key);
        if (group != null) {
          return group;
        }
      }
      if (condition instanceof Condition.Field field && isOne(field.match())) {
        var schema = view.indexes().schemas().get(field.key());
        if (schema != null
            && key(field.key(), schema) == key
            && !view.payloads().mayHaveChanged(field.key())) {
          var group = view.indexes().rows(field, view.bound());
          return group == null || group.getCardinality() < MIN_GROUP_ROWS ? null : group;
        }
      }
    }
    return null;
  }

  private static boolean isOne(Condition.@Nullable Match match) {
    return match instanceof Condition.Match.Keyword
        || match instanceof Condition.Match.Int
        || match instanceof Condition.Match.Bool;
  }
}
