package io.sampo.grpc.mapping;

import com.google.protobuf.Message;
import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Points;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.VectorSelector;
import java.util.Objects;

/** Maps the selectors for points, payload fields and vectors. */
final class PointAndFieldSelectorMapper {
  private PointAndFieldSelectorMapper() {}

  static PointSelector points(Points.PointsSelector selector) {
    return switch (FilterMapper.known(selector).getPointsSelectorOneOfCase()) {
      case POINTS ->
          new PointSelector.Ids(
              PointIdMapper.ids(FilterMapper.known(selector.getPoints()).getIdsList()));
      case FILTER -> new PointSelector.Matching(FilterMapper.filter(selector.getFilter()));
      case POINTSSELECTORONEOF_NOT_SET ->
          throw new InvalidArgumentException("Malformed PointsSelector type");
    };
  }

  static PayloadSelector payloadOf(Message request, PayloadSelector otherwise) {
    return Objects.requireNonNullElse(
        ProtoFields.get(request, "with_payload", PayloadSelector.class), otherwise);
  }

  static PayloadSelector payload(Points.WithPayloadSelector selector) {
    return switch (selector.getSelectorOptionsCase()) {
      case ENABLE -> selector.getEnable() ? PayloadSelector.ALL : PayloadSelector.NONE;
      case INCLUDE ->
          new PayloadSelector.Include(JsonPathMapper.paths(selector.getInclude().getFieldsList()));
      case EXCLUDE ->
          new PayloadSelector.Exclude(JsonPathMapper.paths(selector.getExclude().getFieldsList()));
      case SELECTOROPTIONS_NOT_SET -> throw new InvalidArgumentException("No PayloadSelector");
    };
  }

  static VectorSelector vectorsOf(Message request) {
    return Objects.requireNonNullElse(
        ProtoFields.get(request, "with_vectors", VectorSelector.class), VectorSelector.NONE);
  }

  static VectorSelector vectors(Points.WithVectorsSelector selector) {
    return switch (selector.getSelectorOptionsCase()) {
      case ENABLE -> selector.getEnable() ? VectorSelector.ALL : VectorSelector.NONE;
      case INCLUDE ->
          new VectorSelector.Named(selector.getInclude().getNamesList().stream().toList());
      case SELECTOROPTIONS_NOT_SET -> throw new InvalidArgumentException("No VectorsSelector");
    };
  }
}
