package io.sampo.cluster.data.strict;

import io.sampo.cluster.api.points.FacetRequest;
import io.sampo.cluster.api.points.GroupRequest;
import io.sampo.cluster.api.points.MatrixRequest;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.Query;
import io.sampo.cluster.api.points.QueryBatchRequest;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.QueryRequest.Prefetch;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import io.sampo.storage.schema.StrictModeConfig;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks requests against a collection's strict mode limits before they run, and throws {@link
 * RejectedException} on a violation. Has no side effects.
 */
public final class StrictMode {
  private static final double MEBIBYTE = 1 << 20;

  private final CollectionConfig config;
  private final StrictModeConfig limits;
  private final FilterLimits filters;

  private StrictMode(
      CollectionConfig config, StrictModeConfig limits, Map<String, FieldSchema> indexes) {
    this.config = config;
    this.limits = limits;
    this.filters = FilterLimits.of(limits, indexes);
  }

  /** Returns the checker for a collection, or empty if strict mode is off. */
  public static Optional<StrictMode> of(CollectionConfig config, Map<String, FieldSchema> indexes) {
    var limits = config.strictMode();
    return limits == null || !Boolean.TRUE.equals(limits.enabled())
        ? Optional.empty()
        : Optional.of(new StrictMode(config, limits, indexes));
  }

  /**
   * Returns the filter's fields that lack a suitable payload index. Each field maps to the index
   * type needed by the first condition on that field.
   */
  public static Map<JsonPath, FieldType> missing(Map<String, FieldSchema> indexes, Filter filter) {
    var missing = new LinkedHashMap<JsonPath, FieldType>();
    FilterLimits.of(StrictModeConfig.UNSET, indexes)
        .missing(filter, (key, need) -> missing.putIfAbsent(key, need.best()));
    return missing;
  }

  static RejectedException rejected(String what, String help) {
    return RejectedException.badRequest(what + ". Help: " + help);
  }

  private static void atMost(@Nullable Long limit, long value, String name) {
    if (limit != null && value > limit) {
      throw exceeded(Long.toString(value), limit.toString(), name);
    }
  }

  private static RejectedException exceeded(String value, String limit, String name) {
    return rejected(
        "Limit exceeded %s > %s for \"%s\"".formatted(value, limit, name),
        "Reduce the \"%s\" parameter to or below %s.".formatted(name, limit));
  }

  // ---- Reads

  public void check(ReadOptions options) {
    if (options.timeout() != null) {
      atMost(limits.maxTimeout(), options.timeout().toSeconds(), "timeout");
    }
  }

  public void check(PointRead<?> request) {
    switch (request) {
      case PointRead.Retrieve _ -> {}
      case PointRead.Scroll scroll -> {
        if (scroll.givenLimit() != null) {
          atMost(limits.maxQueryLimit(), scroll.givenLimit(), "limit");
        }
        readTopLevel(scroll.filter());
      }
      case PointRead.Count count -> {
        exact(count.exact());
        readTopLevel(count.filter());
      }
      case FacetRequest facet -> {
        atMost(limits.maxQueryLimit(), facet.limit(), "limit");
        readTopLevel(facet.filter());
      }
      case MatrixRequest matrix -> {
        atMost(limits.maxQueryLimit(), (long) matrix.sample() * matrix.limit(), "limit");
        readTopLevel(matrix.filter());
      }
      case QueryRequest query -> check(query, query.limit());
      case GroupRequest groups -> checkGroups(groups);
      case QueryBatchRequest batch -> {
        atMost(limits.searchMaxBatchsize(), batch.queries().size(), "search batch size");
        batch.queries().forEach(this::check);
      }
    }
  }

  /** Returns the size of a page of changes. It rejects an explicit limit, and lowers a default. */
  public int limitPage(int limit, boolean isExplicit) {
    var max = limits.maxQueryLimit();
    if (isExplicit) {
      atMost(max, limit, "limit");
    }
    return max == null ? limit : Math.clamp(max, 1, limit);
  }

  /** Returns how long a request may wait for changes. */
  public Duration limitWait(Duration wait) {
    var max = limits.maxTimeout();
    return max == null || wait.toSeconds() <= max ? wait : Duration.ofSeconds(max);
  }

  private void checkGroups(GroupRequest groups) {
    var key = groups.groupBy();
    if (Boolean.FALSE.equals(limits.unindexedFilteringRetrieve())
        && !filters.has(key, PayloadIndexRequirement.MATCH)) {
      throw rejected(
          "Index required but not found for \"" + key + "\"",
          "Create an index supporting `match` for this key.");
    }
    check(groups.query(), (long) groups.query().limit() * groups.groupSize());
  }

  private void check(QueryRequest query, long limit) {
    check(query.root(), limit);
    filters.checkTenant(query.filter());
  }

  private void check(Prefetch stage, long limit) {
    atMost(limits.maxQueryLimit(), limit, "limit");
    check(stage.params());
    read(stage.filter());
    if (stage.query() instanceof Query.Formula(var expression, _)
        && Boolean.FALSE.equals(limits.unindexedFilteringRetrieve())) {
      filters.checkIndexes(expression);
    }
    if (stage.prefetch().isEmpty() && comparesVectors(stage.query())) {
      indexed(stage.using(), stage.filter());
    }
    stage.prefetch().forEach(inner -> check(inner, inner.limit()));
  }

  private void check(SearchParams params) {
    if (params.hnswEf() != null) {
      atMost(limits.searchMaxHnswEf(), params.hnswEf(), "hnsw_ef");
    }
    exact(params.exact());
    var quantization = params.quantization();
    var most = limits.searchMaxOversampling();
    if (most != null
        && quantization != null
        && quantization.oversampling() != null
        && quantization.oversampling() > most) {
      throw exceeded(number(quantization.oversampling()), number(most), "oversampling");
    }
    read(params.idfCorpus());
  }

  private void exact(boolean asked) {
    if (asked && Boolean.FALSE.equals(limits.searchAllowExact())) {
      throw rejected("Exact search disabled!", "Set exact=false.");
    }
  }

  private static boolean comparesVectors(@Nullable Query query) {
    return switch (query) {
      case Query.Nearest _,
          Query.Recommend _,
          Query.Discover _,
          Query.Context _,
          Query.RelevanceFeedback _ ->
          true;
      case null -> false;
      case Query.Ordered _,
          Query.Fuse _,
          Query.Rrf _,
          Query.Dbsf _,
          Query.Formula _,
          Query.Text _,
          Query.Rerank _,
          Query.Sample _ ->
          false;
    };
  }

  /**
   * Rejects a search that would need a full scan while strict mode forbids exact search. This
   * applies if the vector has no HNSW graph, unless the filter selects a tenant that has its own
   * graph.
   */
  private void indexed(String name, @Nullable Filter filter) {
    var vector = config.params().vectors().byName().get(name);
    if (vector == null || !Boolean.FALSE.equals(limits.searchAllowExact())) {
      return;
    }
    var hnsw =
        vector.hnswConfig() == null ? config.hnsw() : vector.hnswConfig().over(config.hnsw());
    if (hnsw.m() == null || hnsw.m() != 0) {
      return;
    }
    boolean byTenant = hnsw.payloadM() != null && hnsw.payloadM() > 0 && ofOneTenant(filter);
    if (!byTenant) {
      throw rejected(
          "Exact search disabled, and vector \"" + name + "\" has no index (hnsw_config.m = 0)",
          "Enable its index, filter by a tenant or set search_allow_exact=true.");
    }
  }

  private boolean ofOneTenant(@Nullable Filter filter) {
    return filter != null && FilterLimits.keys(filter).stream().anyMatch(filters::isTenantKey);
  }

  private void readTopLevel(@Nullable Filter filter) {
    read(filter);
    filters.checkTenant(filter);
  }

  private void read(@Nullable Filter filter) {
    filters.check(filter, limits.unindexedFilteringRetrieve());
  }

  // ---- Updates

  public void check(UpdateRequest request) {
    if (request instanceof UpdateRequest.Upsert upsert) {
      atMost(limits.upsertMaxBatchsize(), upsert.points().size(), "upsert limit");
      upsert.points().forEach(point -> check(point.vectors()));
      guarded(upsert.filter());
    } else if (request instanceof UpdateRequest.UpdateVectors update) {
      atMost(limits.upsertMaxBatchsize(), update.points().size(), "update limit");
      update.points().forEach(point -> check(point.vectors()));
      guarded(update.filter());
    } else {
      filters.check(request.filter(), limits.unindexedFilteringUpdate());
    }
  }

  /**
   * Checks the filter of a conditional update against the size limits. Such a filter may use
   * unindexed fields.
   */
  private void guarded(@Nullable Filter filter) {
    if (filter != null) {
      filters.checkSize(filter);
    }
  }

  private void check(Map<String, VectorValue> vectors) {
    vectors.forEach((name, vector) -> {
      switch (vector) {
        case VectorValue.Dense _, VectorValue.Pending _ -> {}
        case VectorValue.Multi multi -> {
          var most = of(limits.multivectorMaxVectors(), name);
          if (most != null && multi.rows() > most) {
            throw tooLong("Multivector", name, most, "vectors", multi.rows());
          }
        }
        case VectorValue.Sparse(var indices, _) -> {
          var most = of(limits.sparseMaxLength(), name);
          if (most != null && indices.length > most) {
            throw tooLong("Sparse vector", name, most, "indices", indices.length);
          }
        }
      }
    });
  }

  private static @Nullable Long of(@Nullable Map<String, Long> limits, String name) {
    return limits == null ? null : limits.get(name);
  }

  private static RejectedException tooLong(
      String kind, String name, long most, String parts, int given) {
    return RejectedException.badRequest(
        "%s '%s' has a limit of %d %s, but %d were provided!"
            .formatted(kind, name, most, parts, given));
  }

  /** Checks the payload index limit before an index is created or replaced. */
  public void checkNewIndex(int indexes) {
    var most = limits.maxPayloadIndexCount();
    if (most != null && indexes >= most) {
      throw rejected(
          "Collection already has the maximum number of payload indices (" + most + ")",
          "Please delete an existing index before creating a new one.");
    }
  }

  /** Returns true if a limit on the collection's size is set. */
  public boolean limitsSizes() {
    return limits.maxPointsCount() != null
        || limits.maxCollectionVectorSizeBytes() != null
        || limits.maxCollectionPayloadSizeBytes() != null;
  }

  /** Returns the error if a collection of this size has reached a limit. */
  public Optional<Rejection> full(PointCountAndBytes held) {
    if (reached(limits.maxPointsCount(), held.points())) {
      return full("Max points count limit of " + limits.maxPointsCount());
    }
    if (reached(limits.maxCollectionVectorSizeBytes(), held.vectorBytes())) {
      return full(
          "Max vector storage size limit of " + megabytes(limits.maxCollectionVectorSizeBytes()));
    }
    if (reached(limits.maxCollectionPayloadSizeBytes(), held.payloadBytes())) {
      return full(
          "Max payload storage size limit of " + megabytes(limits.maxCollectionPayloadSizeBytes()));
    }
    return Optional.empty();
  }

  private static boolean reached(@Nullable Long limit, long held) {
    return limit != null && held >= limit;
  }

  private static Optional<Rejection> full(String limit) {
    return Optional.of(new Rejection.BadRequest(limit + " reached!"));
  }

  private static String megabytes(@Nullable Long bytes) {
    return number((float) (bytes == null ? 0 : bytes / MEBIBYTE)) + "MB";
  }

  /** Formats a number without an exponent or trailing zeros. */
  private static String number(Number value) {
    return new BigDecimal(value.toString()).stripTrailingZeros().toPlainString();
  }

  /** Returns the process memory usage, in percent, at which this collection rejects writes. */
  public @Nullable Long maxResidentMemoryPercent() {
    return limits.maxResidentMemoryPercent();
  }

  // ---- Rates

  public @Nullable Long readsPerMinute() {
    return limits.readRateLimit();
  }

  public @Nullable Long writesPerMinute() {
    return limits.writeRateLimit();
  }
}
