package io.sampo.cluster.data.read;

import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.points.FacetRequest;
import io.sampo.cluster.api.points.MatrixRequest;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.QueryRequest.Prefetch;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.storage.hash.SipHash;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.Match;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.scheduling.Tenant;
import io.sampo.storage.schema.FieldSchema;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the tenant in whose turns a read runs, by two sets. One holds the shard keys to which
 * its token is bound, or else those that it selects. The other holds the values to which its
 * filters confine {@code is_tenant} fields. A read of many keys or values so gets one share, not
 * one for each.
 */
public final class ReadTenant {
  private ReadTenant() {}

  /** Returns the tenant of a read that names the collection as {@code name}. */
  static Tenant of(String name, CollectionEntry entry, PointRead<?> request, Rights rights) {
    return new Tenant(
        entry.isKeyed() ? hashKeys(name, request, rights) : 0,
        hashValues(entry.indexes(), request));
  }

  private static long hashKeys(String collection, PointRead<?> request, Rights rights) {
    long sum = 0;
    for (var key : rights.shardKeys(collection).orElseGet(() -> selectedKeys(request))) {
      sum +=
          switch (key) {
            case ShardKey.Name(var name) -> hash(name);
            case ShardKey.Num(var number) -> hash(number);
          };
    }
    return sum;
  }

  /** Returns the shard keys that a read names. */
  public static Set<ShardKey> selectedKeys(PointRead<?> request) {
    var keys = new HashSet<ShardKey>();
    switch (request) {
      case PointRead.Retrieve retrieve -> keys.addAll(keys(retrieve.shardKey()));
      case PointRead.Scroll scroll -> keys.addAll(keys(scroll.shardKey()));
      case PointRead.Count count -> keys.addAll(keys(count.shardKey()));
      case FacetRequest facet -> keys.addAll(keys(facet.shardKey()));
      case MatrixRequest matrix -> keys.addAll(keys(matrix.shardKey()));
      case PointRead.Search<?> search ->
          search.queries().forEach(query -> keys.addAll(keys(query.shardKey())));
    }
    return keys;
  }

  private static List<ShardKey> keys(@Nullable ShardKeySelector selector) {
    return selector == null ? List.of() : selector.keys();
  }

  /** Returns a hash of the values that a read asks of tenant fields, or 0 if there are none. */
  public static long hashValues(Map<String, FieldSchema> indexes, PointRead<?> request) {
    var values = new Values(indexes);
    switch (request) {
      case PointRead.Retrieve _ -> {}
      case PointRead.Scroll scroll -> values.add(scroll.filter());
      case PointRead.Count count -> values.add(count.filter());
      case FacetRequest facet -> values.add(facet.filter());
      case MatrixRequest matrix -> values.add(matrix.filter());
      case PointRead.Search<?> search ->
          search.queries().forEach(query -> values.add(query.root()));
    }
    return values.hashes.isEmpty() ? 0 : values.hashes.stream().mapToLong(Long::longValue).sum();
  }

  /** Collects the hashes of the values that filters ask of tenant fields. */
  private static final class Values {
    private final Map<String, FieldSchema> indexes;
    private final Set<Long> hashes = new HashSet<>();
    private @Nullable Set<JsonPath> fields;

    Values(Map<String, FieldSchema> indexes) {
      this.indexes = indexes;
    }

    /** Parses the tenant fields at the first match, since many reads have none. */
    private Set<JsonPath> fields() {
      if (fields == null) {
        var parsed = new HashSet<JsonPath>();
        indexes.forEach((field, schema) -> {
          if (Boolean.TRUE.equals(schema.params().isTenant())) {
            parsed.add(JsonPath.of(field).each());
          }
        });
        fields = parsed;
      }
      return fields;
    }

    void add(Prefetch stage) {
      add(stage.filter());
      stage.prefetch().forEach(this::add);
    }

    void add(@Nullable Filter filter) {
      if (filter != null && filter.must() != null) {
        filter.must().forEach(this::add);
      }
      if (filter != null && filter.should() != null) {
        filter.should().forEach(this::add);
      }
    }

    private void add(Condition condition) {
      if (condition instanceof Condition.Sub(var inner)) {
        add(inner);
      } else if (condition instanceof Condition.Field field
          && field.match() != null
          && fields().contains(field.key().each())) {
        add(field.match());
      }
    }

    private void add(@Nullable Match match) {
      switch (match) {
        case Match.Keyword(var value) -> hashes.add(hash(value));
        case Match.Int(var value) -> hashes.add(hash(value));
        case Match.AnyKeyword(var any) -> any.forEach(value -> hashes.add(hash(value)));
        case Match.AnyInt(var any) -> any.forEach(value -> hashes.add(hash(value)));
        case Match.Bool _,
            Match.ExceptKeyword _,
            Match.ExceptInt _,
            Match.Text _,
            Match.TextAny _,
            Match.Phrase _,
            Match.Prefix _,
            Match.Substring _ -> {}
        case null -> {}
      }
    }
  }

  private static long hash(String name) {
    return SipHash.of(0, name.hashCode());
  }

  private static long hash(long number) {
    return SipHash.of(1, number);
  }
}
