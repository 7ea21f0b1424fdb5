package io.sampo.grpc.mapping;

import com.google.protobuf.Message;
import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.cluster.api.validation.ValidationErrors;
import io.sampo.grpc.call.Call;
import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Common;
import io.sampo.proto.Points;
import java.util.ArrayList;
import java.util.List;

/**
 * Validates point requests before they are mapped, and reports all violations together. Error paths
 * use the protobuf field names.
 */
public final class PointRequestValidator {

  /** The fields that a read may have and that have a limit, in the order of their errors. */
  private static final List<String> READ_FIELDS =
      List.of(
          "prefetch",
          "query",
          "sample",
          "limit",
          "group_size",
          "timeout",
          "filter",
          "params",
          "search_points",
          "query_points",
          "recommend_points",
          "discover_points");

  /** The same for an update. */
  private static final List<String> UPDATE_FIELDS =
      List.of("vectors", "points", "points_selector", "update_filter");

  private PointRequestValidator() {}

  /** Fails the call if there are violations. */
  public static void enforce(ValidationErrors violations) {
    if (!violations.isEmpty()) {
      throw new InvalidArgumentException("Validation error in body: " + violations);
    }
  }

  /** Returns the error for a single violation that was found during mapping. */
  static InvalidArgumentException violation(String path, String text) {
    var violations = new ValidationErrors();
    violations.add(path, text);
    return new InvalidArgumentException("Validation error in body: " + violations);
  }

  /** Validates the name of a call's collection, and returns it. */
  public static String collectionName(Call<?> call) {
    enforce(of(call.collection()));
    return call.collection();
  }

  private static ValidationErrors of(String collection) {
    var violations = new ValidationErrors();
    violations.collectionName("collection_name", collection);
    return violations;
  }

  /** Validates any update of points, or a batch of them. */
  public static void update(Message request) {
    var v = of(ProtoFields.require(request, "collection_name", String.class));
    update(v, "", request);
    enforce(v);
  }

  private static void update(ValidationErrors v, String prefix, Message update) {
    for (var name : UPDATE_FIELDS) {
      var field = ProtoFields.find(update, name);
      switch (field == null ? null : update.getField(field)) {
        case Points.VectorsSelector vectors when vectors.getNamesCount() == 0 ->
            v.add(prefix + name, RequestValidationLimits.NO_VECTORS_TO_DELETE);
        case Points.PointsSelector points ->
            filter(v, prefix + name + ".points_selector_one_of.filter", points.getFilter());
        case Common.Filter filter -> filter(v, prefix + name, filter);
        case List<?> points when points.isEmpty() && updatesVectors(update) ->
            v.add(prefix + name, RequestValidationLimits.NO_POINTS_TO_UPDATE);
        case null, default -> {}
      }
    }
    if (update instanceof Points.UpdateBatchPoints batch) {
      for (int i = 0; i < batch.getOperationsCount(); i++) {
        for (var operation : batch.getOperations(i).getAllFields().values()) {
          update(v, "operations[" + i + "].operation.", (Message) operation);
        }
      }
    }
  }

  private static boolean updatesVectors(Message update) {
    return update instanceof Points.UpdatePointVectors
        || update instanceof Points.PointsUpdateOperation.UpdateVectors;
  }

  /** Validates any read of points: a get, scroll, count, search, query, facet or matrix. */
  public static void read(Message request) {
    var v = of(ProtoFields.require(request, "collection_name", String.class));
    read(v, "", request);
    enforce(v);
  }

  /** Validates a request, a prefetch or one search of a batch. */
  private static void read(ValidationErrors v, String prefix, Message request) {
    for (var name : READ_FIELDS) {
      var field = ProtoFields.find(request, name);
      if (field == null || (field.hasPresence() && !request.hasField(field))) {
        continue;
      }
      var path = prefix + name;
      switch (request.getField(field)) {
        case Points.Query query -> query(v, path + ".variant", query);
        case Common.Filter filter -> filter(v, path, filter);
        case Points.SearchParams params -> params(v, path, params);
        case Number count ->
            v.atLeast(
                path,
                ProtoFields.unsigned(count),
                name.equals("sample") ? RequestValidationLimits.MIN_MATRIX_SAMPLE : 1);
        case List<?> parts -> {
          for (int i = 0; i < parts.size(); i++) {
            read(v, path + "[" + i + "].", (Message) parts.get(i));
          }
        }
        default -> throw new IllegalStateException("no rule for " + field);
      }
    }
  }

  private static void query(ValidationErrors v, String path, Points.Query query) {
    switch (query.getVariantCase()) {
      case NEAREST_WITH_MMR -> {
        var mmr = query.getNearestWithMmr().getMmr();
        if (mmr.hasDiversity()) {
          RequestValidationLimits.FRACTION.check(
              v, path + ".mmr.diversity", (double) mmr.getDiversity());
        }
        if (mmr.hasCandidatesLimit()) {
          RequestValidationLimits.MMR_CANDIDATES.check(
              v, path + ".mmr.candidates_limit", Integer.toUnsignedLong(mmr.getCandidatesLimit()));
        }
      }
      case RRF -> {
        if (query.getRrf().hasK()) {
          v.atLeast(path + ".k", Integer.toUnsignedLong(query.getRrf().getK()), 1);
        }
      }
      case RELEVANCE_FEEDBACK -> {
        if (query.getRelevanceFeedback().getFeedbackCount() == 0) {
          v.add(path + ".feedback", RequestValidationLimits.NO_FEEDBACK);
        }
        v.atLeast(
            path + ".strategy.variant.b",
            (double) query.getRelevanceFeedback().getStrategy().getNaive().getB(),
            0.0);
      }
      case NEAREST,
          RECOMMEND,
          DISCOVER,
          CONTEXT,
          ORDER_BY,
          FUSION,
          DBSF,
          SAMPLE,
          FORMULA,
          TEXT,
          VARIANT_NOT_SET -> {
        // Nothing to validate.
      }
    }
  }

  private static void params(ValidationErrors v, String path, Points.SearchParams params) {
    if (params.hasHnswEf()) {
      v.atLeast(path + ".hnsw_ef", params.getHnswEf(), 1);
    }
    if (params.hasMaxSparseDims()) {
      v.atLeast(path + ".max_sparse_dims", params.getMaxSparseDims(), 1);
      if (params.getExact()) {
        v.add(path + ".max_sparse_dims", RequestValidationLimits.NOT_WITH_EXACT);
      }
    }
    if (params.getQuantization().hasOversampling()) {
      RequestValidationLimits.OVERSAMPLING.check(
          v, path + ".quantization.oversampling", params.getQuantization().getOversampling());
    }
    if (params.getAcorn().hasMaxSelectivity()) {
      RequestValidationLimits.FRACTION.check(
          v, path + ".acorn.max_selectivity", params.getAcorn().getMaxSelectivity());
    }
  }

  /** Validates a filter. An absent filter reads as an empty one, which is valid. */
  private static void filter(ValidationErrors v, String path, Common.Filter filter) {
    conditions(v, path + ".should", filter.getShouldList());
    conditions(v, path + ".must", filter.getMustList());
    conditions(v, path + ".must_not", filter.getMustNotList());
    if (filter.hasMinShould()) {
      RequestValidationLimits.MIN_SHOULD_COUNT.check(
          v, path + ".min_should.min_count", filter.getMinShould().getMinCount());
      conditions(v, path + ".min_should.conditions", filter.getMinShould().getConditionsList());
    }
  }

  private static void conditions(
      ValidationErrors v, String path, List<Common.Condition> conditions) {
    for (int i = 0; i < conditions.size(); i++) {
      condition(v, path + "[" + i + "].condition_one_of", conditions.get(i));
    }
  }

  private static void condition(ValidationErrors v, String path, Common.Condition condition) {
    switch (condition.getConditionOneOfCase()) {
      case FIELD -> field(v, path, condition.getField());
      case FILTER -> filter(v, path, condition.getFilter());
      case NESTED -> filter(v, path + ".filter", condition.getNested().getFilter());
      case SLICE -> slice(v, path, condition.getSlice());
      case IS_EMPTY, HAS_ID, IS_NULL, HAS_VECTOR, CONDITIONONEOF_NOT_SET -> {
        // Nothing to validate.
      }
    }
  }

  private static void slice(ValidationErrors v, String path, Common.SliceCondition slice) {
    if (slice.getTotal() == 0) {
      v.atLeast(path + ".total", 0L, 1);
    } else if (Integer.compareUnsigned(slice.getIndex(), slice.getTotal()) >= 0) {
      v.custom(path + ".index", RequestValidationLimits.SLICE_OUT_OF_RANGE);
    }
  }

  private static void field(ValidationErrors v, String path, Common.FieldCondition field) {
    if (clauses(field).isEmpty()) {
      v.custom(path + ".match", RequestValidationLimits.NO_FIELD_CONDITION);
    }
    if (field.hasGeoPolygon()) {
      var polygon = field.getGeoPolygon();
      ring(v, path + ".geo_polygon.exterior", polygon.getExterior().getPointsList());
      for (int i = 0; i < polygon.getInteriorsCount(); i++) {
        ring(
            v, path + ".geo_polygon.interiors[" + i + "]", polygon.getInteriors(i).getPointsList());
      }
    }
  }

  /** Returns the names of the clauses that a condition has beside its key. */
  static List<String> clauses(Common.FieldCondition field) {
    var names = new ArrayList<String>(1);
    for (var clause : Common.FieldCondition.getDescriptor().getFields()) {
      if (clause.hasPresence() && field.hasField(clause)) {
        names.add(clause.getName());
      }
    }
    return names;
  }

  private static void ring(ValidationErrors v, String path, List<Common.GeoPoint> points) {
    if (points.size() < RequestValidationLimits.MIN_RING_POINTS) {
      v.add(
          path + ".points",
          "value invalid, the size must be at least %d, got %d"
              .formatted(RequestValidationLimits.MIN_RING_POINTS, points.size()));
    } else if (!points.getFirst().equals(points.getLast())) {
      v.add(
          path + ".points",
          "value invalid, the first and the last points should be same to form a closed line");
    }
  }
}
