package io.sampo.grpc.mapping;

import com.google.protobuf.Message;
import io.sampo.grpc.call.DecodedUpsertRequest;
import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Points;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.PointVectors;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateRequest.UpdateMode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Maps point update requests. A request and the same operation in a batch are messages of two types
 * whose fields have the same names, so one method maps both.
 */
public final class UpdateMapper {
  private UpdateMapper() {}

  public static UpdateRequest upsert(DecodedUpsertRequest request) {
    var m = request.rest();
    return upsert(m, request.decoded().isEmpty() ? points(m.getPointsList()) : request.decoded());
  }

  private static UpdateRequest upsert(Message m, List<Point> points) {
    var mode = ProtoFields.constant(m, "update_mode", UpdateMode.class);
    return new UpdateRequest.Upsert(points, mode, updateFilter(m), ShardKeyMapper.of(m));
  }

  private static List<Point> points(List<Points.PointStruct> points) {
    return points.stream().map(UpdateMapper::point).toList();
  }

  private static Point point(Points.PointStruct point) {
    if (!point.hasId()) {
      throw new InvalidArgumentException("Empty ID is not allowed");
    }
    return new Point(
        PointIdMapper.id(point.getId()),
        VectorMapper.byName(point.getVectors()),
        JsonValueMapper.payload(point.getPayloadMap()));
  }

  public static UpdateRequest delete(Message m) {
    return new UpdateRequest.Delete(target(m), ShardKeyMapper.of(m));
  }

  public static UpdateRequest updateVectors(Message m) {
    var points =
        ProtoFields.list(m, "points", Points.PointVectors.class).stream()
            .map(UpdateMapper::pointVectors);
    return new UpdateRequest.UpdateVectors(points.toList(), updateFilter(m), ShardKeyMapper.of(m));
  }

  private static PointVectors pointVectors(Points.PointVectors point) {
    if (!point.hasId()) {
      throw new InvalidArgumentException("id is expected");
    }
    return new PointVectors(
        PointIdMapper.id(point.getId()), VectorMapper.byName(point.getVectors()));
  }

  public static UpdateRequest deleteVectors(Message m) {
    var shardKey = ShardKeyMapper.of(m);
    var names =
        List.copyOf(ProtoFields.require(m, "vectors", Points.VectorsSelector.class).getNamesList());
    return switch (ProtoFields.get(m, "points_selector", PointSelector.class)) {
      case null -> throw RejectedException.badRequest("No filter or points provided");
      case PointSelector.Ids(var ids) ->
          new UpdateRequest.DeleteVectors(ids, null, names, shardKey);
      case PointSelector.Matching(var filter) ->
          new UpdateRequest.DeleteVectors(null, filter, names, shardKey);
    };
  }

  public static UpdateRequest setPayload(Message m) {
    var key = ProtoFields.get(m, "key", String.class);
    return new UpdateRequest.SetPayload(
        payload(m),
        payloadTarget(m),
        key == null ? null : JsonPathMapper.path(key),
        ShardKeyMapper.of(m));
  }

  public static UpdateRequest overwritePayload(Message m) {
    var key = ProtoFields.get(m, "key", String.class);
    if (key != null && !key.isEmpty()) {
      throw new InvalidArgumentException(
          "an overwrite replaces the whole payload, so it has no `key`");
    }
    return new UpdateRequest.OverwritePayload(payload(m), payloadTarget(m), ShardKeyMapper.of(m));
  }

  public static UpdateRequest deletePayload(Message m) {
    var keys = JsonPathMapper.paths(ProtoFields.list(m, "keys", String.class));
    return new UpdateRequest.DeletePayload(keys, payloadTarget(m), ShardKeyMapper.of(m));
  }

  public static UpdateRequest clearPayload(Message m) {
    return new UpdateRequest.ClearPayload(target(m), ShardKeyMapper.of(m));
  }

  /** Maps a batch. One invalid operation fails the whole batch. */
  public static List<UpdateRequest> batch(Points.UpdateBatchPoints batch) {
    return batch.getOperationsList().stream().map(UpdateMapper::operation).toList();
  }

  @SuppressWarnings("deprecation") // older clients still send the two deprecated operations
  private static UpdateRequest operation(Points.PointsUpdateOperation operation) {
    return switch (operation.getOperationCase()) {
      case UPSERT -> upsert(operation.getUpsert(), points(operation.getUpsert().getPointsList()));
      case DELETE_POINTS -> delete(operation.getDeletePoints());
      case SET_PAYLOAD -> setPayload(operation.getSetPayload());
      case OVERWRITE_PAYLOAD -> overwritePayload(operation.getOverwritePayload());
      case DELETE_PAYLOAD -> deletePayload(operation.getDeletePayload());
      case CLEAR_PAYLOAD -> clearPayload(operation.getClearPayload());
      case UPDATE_VECTORS -> updateVectors(operation.getUpdateVectors());
      case DELETE_VECTORS -> deleteVectors(operation.getDeleteVectors());
      case DELETE_DEPRECATED ->
          new UpdateRequest.Delete(
              PointAndFieldSelectorMapper.points(operation.getDeleteDeprecated()), null);
      case CLEAR_PAYLOAD_DEPRECATED ->
          new UpdateRequest.ClearPayload(
              PointAndFieldSelectorMapper.points(operation.getClearPayloadDeprecated()), null);
      case OPERATION_NOT_SET -> throw new InvalidArgumentException("Operation is missing");
    };
  }

  private static Payload payload(Message m) {
    return JsonValueMapper.payload(
        switch (m) {
          case Points.PointsUpdateOperation.SetPayload set -> set.getPayloadMap();
          case Points.PointsUpdateOperation.OverwritePayload overwrite -> overwrite.getPayloadMap();
          default -> ((Points.SetPayloadPoints) m).getPayloadMap();
        });
  }

  private static @Nullable Filter updateFilter(Message m) {
    return ProtoFields.get(m, "update_filter", Filter.class);
  }

  private static PointSelector payloadTarget(Message m) {
    return selector(m, "points_selector", "points_selector is expected");
  }

  private static PointSelector target(Message m) {
    return selector(m, "points", "PointSelector is missing");
  }

  private static PointSelector selector(Message m, String name, String ifMissing) {
    var points = ProtoFields.get(m, name, PointSelector.class);
    if (points == null) {
      throw new InvalidArgumentException(ifMissing);
    }
    return points;
  }
}
