package io.sampo.grpc.mapping;

import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import com.google.protobuf.UnknownFieldSet;
import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Common;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.DatetimeRange;
import io.sampo.storage.model.Condition.Match;
import io.sampo.storage.model.Condition.Range;
import io.sampo.storage.model.Condition.ValuesCount;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.GeoPoint;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Maps filters that {@link PointRequestValidator} has validated. Each of their messages passes
 * {@link #known}, because a filter would be wider without the field of a newer client.
 */
final class FilterMapper {
  private static final long MICROS_PER_SECOND = 1_000_000;
  private static final int NANOS_PER_MICRO = 1_000;

  private FilterMapper() {}

  /** Maps the {@code filter} of a request. */
  static @Nullable Filter of(Message request) {
    return ProtoFields.get(request, "filter", Filter.class);
  }

  static Filter filter(Common.Filter filter) {
    known(filter);
    return new Filter(
        conditions(filter.getShouldList()),
        conditions(filter.getMustList()),
        conditions(filter.getMustNotList()),
        filter.hasMinShould() ? minShould(filter.getMinShould()) : null);
  }

  /** Returns a message that restricts a request, or throws if it has an unknown field. */
  static <M extends Message> M known(M message) {
    var unknown = message.getUnknownFields();
    if (!unknown.equals(UnknownFieldSet.getDefaultInstance())) {
      throw new InvalidArgumentException(
          "unknown field number %s in %s, which this server cannot apply"
              .formatted(
                  unknown.asMap().keySet().iterator().next(),
                  message.getDescriptorForType().getName()));
    }
    return message;
  }

  private static Filter.MinShould minShould(Common.MinShould minShould) {
    var conditions = conditions(known(minShould).getConditionsList());
    return new Filter.MinShould(
        conditions == null ? List.of() : conditions, minShould.getMinCount());
  }

  /**
   * Maps conditions and skips those without a variant. Returns {@code null} if none remain, because
   * protobuf does not distinguish an empty list from an absent one.
   */
  private static @Nullable List<Condition> conditions(List<Common.Condition> conditions) {
    var result = new ArrayList<Condition>(conditions.size());
    for (var condition : conditions) {
      var mapped = condition(condition);
      if (mapped != null) {
        result.add(mapped);
      }
    }
    return result.isEmpty() ? null : result;
  }

  static @Nullable Condition condition(Common.Condition condition) {
    return switch (known(condition).getConditionOneOfCase()) {
      case FIELD -> field(known(condition.getField()));
      case IS_EMPTY ->
          new Condition.IsEmpty(JsonPathMapper.path(known(condition.getIsEmpty()).getKey()));
      case IS_NULL ->
          new Condition.IsNull(JsonPathMapper.path(known(condition.getIsNull()).getKey()));
      case HAS_ID ->
          new Condition.HasId(
              new LinkedHashSet<>(PointIdMapper.ids(known(condition.getHasId()).getHasIdList())));
      case HAS_VECTOR -> new Condition.HasVector(known(condition.getHasVector()).getHasVector());
      case FILTER -> new Condition.Sub(filter(condition.getFilter()));
      case NESTED ->
          new Condition.Nested(
              JsonPathMapper.path(known(condition.getNested()).getKey()),
              filter(condition.getNested().getFilter()));
      case SLICE ->
          new Condition.Slice(
              Integer.toUnsignedLong(known(condition.getSlice()).getTotal()),
              Integer.toUnsignedLong(condition.getSlice().getIndex()));
      case CONDITIONONEOF_NOT_SET -> null;
    };
  }

  private static Condition field(Common.FieldCondition field) {
    RequestValidationLimits.ignoredClause(PointRequestValidator.clauses(field))
        .ifPresent(error -> {
          throw new InvalidArgumentException(error);
        });
    return new Condition.Field(
        JsonPathMapper.path(field.getKey()),
        field.hasMatch() ? match(known(field.getMatch())) : null,
        field.hasRange() ? range(known(field.getRange())) : null,
        field.hasDatetimeRange() ? datetimeRange(known(field.getDatetimeRange())) : null,
        field.hasGeoBoundingBox() ? box(known(field.getGeoBoundingBox())) : null,
        field.hasGeoRadius() ? radius(known(field.getGeoRadius())) : null,
        field.hasGeoPolygon() ? polygon(known(field.getGeoPolygon())) : null,
        field.hasValuesCount() ? valuesCount(known(field.getValuesCount())) : null,
        field.hasIsEmpty() ? field.getIsEmpty() : null,
        field.hasIsNull() ? field.getIsNull() : null);
  }

  private static Match match(Common.Match match) {
    return switch (match.getMatchValueCase()) {
      case KEYWORD -> new Match.Keyword(match.getKeyword());
      case INTEGER -> new Match.Int(match.getInteger());
      case BOOLEAN -> new Match.Bool(match.getBoolean());
      case TEXT -> new Match.Text(match.getText());
      case TEXT_ANY -> new Match.TextAny(match.getTextAny());
      case PHRASE -> new Match.Phrase(match.getPhrase());
      case KEYWORDS ->
          new Match.AnyKeyword(new LinkedHashSet<>(known(match.getKeywords()).getStringsList()));
      case INTEGERS ->
          new Match.AnyInt(new LinkedHashSet<>(known(match.getIntegers()).getIntegersList()));
      case EXCEPT_KEYWORDS ->
          new Match.ExceptKeyword(
              new LinkedHashSet<>(known(match.getExceptKeywords()).getStringsList()));
      case EXCEPT_INTEGERS ->
          new Match.ExceptInt(
              new LinkedHashSet<>(known(match.getExceptIntegers()).getIntegersList()));
      case PREFIX -> new Match.Prefix(match.getPrefix());
      case SUBSTRING -> new Match.Substring(match.getSubstring());
      case MATCHVALUE_NOT_SET -> throw new InvalidArgumentException("Malformed Match condition");
    };
  }

  private static Range range(Common.Range range) {
    return new Range(
        range.hasLt() ? ProtoFields.notNan("lt", range.getLt()) : null,
        range.hasGt() ? ProtoFields.notNan("gt", range.getGt()) : null,
        range.hasGte() ? ProtoFields.notNan("gte", range.getGte()) : null,
        range.hasLte() ? ProtoFields.notNan("lte", range.getLte()) : null);
  }

  private static DatetimeRange datetimeRange(Common.DatetimeRange range) {
    return new DatetimeRange(
        range.hasLt() ? micros(range.getLt()) : null,
        range.hasGt() ? micros(range.getGt()) : null,
        range.hasGte() ? micros(range.getGte()) : null,
        range.hasLte() ? micros(range.getLte()) : null);
  }

  static long micros(Timestamp moment) {
    try {
      return Math.addExact(
          Math.multiplyExact(moment.getSeconds(), MICROS_PER_SECOND),
          moment.getNanos() / NANOS_PER_MICRO);
    } catch (ArithmeticException _) {
      throw new InvalidArgumentException(
          "Malformed timestamp: " + moment.getSeconds() + " seconds");
    }
  }

  private static ValuesCount valuesCount(Common.ValuesCount count) {
    return new ValuesCount(
        count.hasLt() ? count.getLt() : null,
        count.hasGt() ? count.getGt() : null,
        count.hasGte() ? count.getGte() : null,
        count.hasLte() ? count.getLte() : null);
  }

  private static Condition.GeoBoundingBox box(Common.GeoBoundingBox box) {
    if (!box.hasTopLeft() || !box.hasBottomRight()) {
      throw new InvalidArgumentException("Malformed GeoBoundingBox type");
    }
    return new Condition.GeoBoundingBox(point(box.getTopLeft()), point(box.getBottomRight()));
  }

  private static Condition.GeoRadius radius(Common.GeoRadius radius) {
    if (!radius.hasCenter()) {
      throw new InvalidArgumentException("Malformed GeoRadius type");
    }
    return new Condition.GeoRadius(
        point(radius.getCenter()), ProtoFields.notNan("radius", radius.getRadius()));
  }

  private static Condition.GeoPolygon polygon(Common.GeoPolygon polygon) {
    if (!polygon.hasExterior()) {
      throw new InvalidArgumentException("Malformed GeoPolygon type");
    }
    return new Condition.GeoPolygon(
        ring(polygon.getExterior()),
        polygon.getInteriorsList().stream().map(FilterMapper::ring).toList());
  }

  private static List<GeoPoint> ring(Common.GeoLineString ring) {
    return known(ring).getPointsList().stream().map(FilterMapper::point).toList();
  }

  static GeoPoint point(Common.GeoPoint point) {
    if (!(Math.abs(known(point).getLon()) <= 180 && Math.abs(point.getLat()) <= 90)) {
      throw new InvalidArgumentException(
          "Wrong format of GeoPoint payload: expected `lat` = %s within [-90;90] and `lon` = %s within [-180;180]"
              .formatted(point.getLat(), point.getLon()));
    }
    return new GeoPoint(point.getLon(), point.getLat());
  }
}
