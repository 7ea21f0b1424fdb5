package io.sampo.grpc.mapping;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.cluster.api.validation.ValidationErrors;
import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Common;
import io.sampo.proto.Points;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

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

  /** Those of the fields that each type of request has, because looking up a name is slow. */
  private static final Map<Descriptor, List<FieldDescriptor>> FIELDS_BY_TYPE =
      new ConcurrentHashMap<>();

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

  public static void collectionName(String collection) {
    enforce(of(collection));
  }

  private static ValidationErrors of(String collection) {
    var violations = new ValidationErrors();
    violations.collectionName("collection_name", collection);
    return violations;
  }

  /** Validates the collection name and, if {@code given}, the filter in the field {@code path}. */
  public static void filtered(String collection, String path, boolean given, Common.Filter filter) {
    var v = of(collection);
    if (given) {
      filter(v, path, filter);
    }
    enforce(v);
  }

  /** Validates the collection name and the filter of the points selector in field {@code path}. */
  public static void selected(String collection, String path, Points.PointsSelector selector) {
    filtered(
        collection,
        path + ".points_selector_one_of.filter",
        selector.hasFilter(),
        selector.getFilter());
  }

  public static void updateVectors(Points.UpdatePointVectors update) {
    var v = of(update.getCollectionName());
    if (update.getPointsCount() == 0) {
      v.add("points", RequestValidationLimits.NO_POINTS_TO_UPDATE);
    }
    if (update.hasUpdateFilter()) {
      filter(v, "update_filter", update.getUpdateFilter());
    }
    enforce(v);
  }

  public static void deleteVectors(Points.DeletePointVectors delete) {
    var v = of(delete.getCollectionName());
    if (delete.getVectors().getNamesCount() == 0) {
      v.add("vectors", RequestValidationLimits.NO_VECTORS_TO_DELETE);
    }
    selector(v, "points_selector", delete.getPointsSelector());
    enforce(v);
  }

  public static void updateBatch(Points.UpdateBatchPoints batch) {
    var v = of(batch.getCollectionName());
    for (int i = 0; i < batch.getOperationsCount(); i++) {
      operation(v, "operations[" + i + "].operation", batch.getOperations(i));
    }
    enforce(v);
  }

  private static void operation(
      ValidationErrors v, String path, Points.PointsUpdateOperation operation) {
    switch (operation.getOperationCase()) {
      case UPSERT -> filter(v, path + ".update_filter", operation.getUpsert().getUpdateFilter());
      case DELETE_POINTS -> selector(v, path + ".points", operation.getDeletePoints().getPoints());
      case SET_PAYLOAD ->
          selector(v, path + ".points_selector", operation.getSetPayload().getPointsSelector());
      case OVERWRITE_PAYLOAD ->
          selector(
              v, path + ".points_selector", operation.getOverwritePayload().getPointsSelector());
      case DELETE_PAYLOAD ->
          selector(v, path + ".points_selector", operation.getDeletePayload().getPointsSelector());
      case CLEAR_PAYLOAD -> selector(v, path + ".points", operation.getClearPayload().getPoints());
      case UPDATE_VECTORS -> {
        if (operation.getUpdateVectors().getPointsCount() == 0) {
          v.add(path + ".points", RequestValidationLimits.NO_POINTS_TO_UPDATE);
        }
        filter(v, path + ".update_filter", operation.getUpdateVectors().getUpdateFilter());
      }
      case DELETE_VECTORS -> {
        if (operation.getDeleteVectors().getVectors().getNamesCount() == 0) {
          v.add(path + ".vectors", RequestValidationLimits.NO_VECTORS_TO_DELETE);
        }
        selector(v, path + ".points_selector", operation.getDeleteVectors().getPointsSelector());
      }
      case DELETE_DEPRECATED, CLEAR_PAYLOAD_DEPRECATED, OPERATION_NOT_SET -> {
        // Nothing to validate.
      }
    }
  }

  private static void selector(ValidationErrors v, String path, Points.PointsSelector selector) {
    if (selector.hasFilter()) {
      filter(v, path + ".points_selector_one_of.filter", selector.getFilter());
    }
  }

  /** Validates any read of points: a get, scroll, count, search, query, facet or matrix. */
  public static void read(Message request) {
    var v = of(ProtoFields.require(request, "collection_name", String.class));
    read(v, "", request);
    enforce(v);
  }

  /** Validates a request, a prefetch or one search of a batch. */
  private static void read(ValidationErrors v, String prefix, Message request) {
    var type = request.getDescriptorForType();
    for (var field : FIELDS_BY_TYPE.computeIfAbsent(type, PointRequestValidator::readFields)) {
      if (field.hasPresence() && !request.hasField(field)) {
        continue;
      }
      var path = prefix + field.getName();
      switch (request.getField(field)) {
        case Points.Query query -> query(v, path + ".variant", query);
        case Common.Filter filter -> filter(v, path, filter);
        case Points.SearchParams params -> params(v, path, params);
        case Number count ->
            v.atLeast(
                path,
                ProtoFields.unsigned(count),
                field.getName().equals("sample") ? RequestValidationLimits.MIN_MATRIX_SAMPLE : 1);
        case List<?> parts -> {
          for (int i = 0; i < parts.size(); i++) {
            read(v, path + "[" + i + "].", (Message) parts.get(i));
          }
        }
        default -> throw new IllegalStateException("no rule for " + field);
      }
    }
  }

  private static List<FieldDescriptor> readFields(Descriptor type) {
    return READ_FIELDS.stream().map(type::findFieldByName).filter(Objects::nonNull).toList();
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
