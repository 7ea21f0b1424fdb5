package io.sampo.grpc.mapping;

import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.proto.Points;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.PointVectors;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateRequest.UpdateMode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Maps point update requests, single and batched. */
public final class UpdateMapper {
  private UpdateMapper() {}

  public static UpdateRequest.Upsert upsert(DecodedUpsertRequest message) {
    var upsert = message.rest();
    return new UpdateRequest.Upsert(
        message.decoded().isEmpty() ? points(upsert.getPointsList()) : message.decoded(),
        mode(upsert.getUpdateMode()),
        FilterMapper.filter(upsert.hasUpdateFilter(), upsert.getUpdateFilter()),
        shardKey(upsert.hasShardKeySelector(), upsert.getShardKeySelector()));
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

  private static UpdateMode mode(Points.UpdateMode mode) {
    return switch (mode) {
      case Upsert -> UpdateMode.UPSERT;
      case InsertOnly -> UpdateMode.INSERT_ONLY;
      case UpdateOnly -> UpdateMode.UPDATE_ONLY;
      case UNRECOGNIZED -> throw new InvalidArgumentException("unknown UpdateMode value");
    };
  }

  public static UpdateRequest.Delete delete(Points.DeletePoints delete) {
    return new UpdateRequest.Delete(
        target(delete.hasPoints(), delete.getPoints(), "PointSelector is missing"),
        shardKey(delete.hasShardKeySelector(), delete.getShardKeySelector()));
  }

  public static UpdateRequest.UpdateVectors updateVectors(Points.UpdatePointVectors update) {
    return new UpdateRequest.UpdateVectors(
        pointVectors(update.getPointsList()),
        FilterMapper.filter(update.hasUpdateFilter(), update.getUpdateFilter()),
        shardKey(update.hasShardKeySelector(), update.getShardKeySelector()));
  }

  private static List<PointVectors> pointVectors(List<Points.PointVectors> points) {
    var result = new ArrayList<PointVectors>(points.size());
    for (var point : points) {
      if (!point.hasId()) {
        throw new InvalidArgumentException("id is expected");
      }
      result.add(
          new PointVectors(
              PointIdMapper.id(point.getId()), VectorMapper.byName(point.getVectors())));
    }
    return result;
  }

  public static UpdateRequest.DeleteVectors deleteVectors(Points.DeletePointVectors delete) {
    return deleteVectors(
        delete.hasPointsSelector(),
        delete.getPointsSelector(),
        delete.getVectors(),
        shardKey(delete.hasShardKeySelector(), delete.getShardKeySelector()));
  }

  private static UpdateRequest.DeleteVectors deleteVectors(
      boolean given,
      Points.PointsSelector selector,
      Points.VectorsSelector vectors,
      @Nullable ShardKeySelector shardKey) {
    if (!given) {
      throw new RejectedException(new Rejection.BadRequest("No filter or points provided"));
    }
    var names = List.copyOf(vectors.getNamesList());
    return switch (PointAndFieldSelectorMapper.points(selector)) {
      case PointSelector.Ids(var ids) ->
          new UpdateRequest.DeleteVectors(ids, null, names, shardKey);
      case PointSelector.Matching(var filter) ->
          new UpdateRequest.DeleteVectors(null, filter, names, shardKey);
    };
  }

  public static UpdateRequest.SetPayload setPayload(Points.SetPayloadPoints set) {
    return new UpdateRequest.SetPayload(
        JsonValueMapper.payload(set.getPayloadMap()),
        payloadTarget(set.hasPointsSelector(), set.getPointsSelector()),
        set.hasKey() ? JsonPathMapper.path(set.getKey()) : null,
        shardKey(set.hasShardKeySelector(), set.getShardKeySelector()));
  }

  public static UpdateRequest.OverwritePayload overwritePayload(Points.SetPayloadPoints set) {
    rejectKey(set.getKey());
    return new UpdateRequest.OverwritePayload(
        JsonValueMapper.payload(set.getPayloadMap()),
        payloadTarget(set.hasPointsSelector(), set.getPointsSelector()),
        shardKey(set.hasShardKeySelector(), set.getShardKeySelector()));
  }

  public static UpdateRequest.DeletePayload deletePayload(Points.DeletePayloadPoints delete) {
    return new UpdateRequest.DeletePayload(
        JsonPathMapper.paths(delete.getKeysList()),
        payloadTarget(delete.hasPointsSelector(), delete.getPointsSelector()),
        shardKey(delete.hasShardKeySelector(), delete.getShardKeySelector()));
  }

  public static UpdateRequest.ClearPayload clearPayload(Points.ClearPayloadPoints clear) {
    return new UpdateRequest.ClearPayload(
        target(clear.hasPoints(), clear.getPoints(), "PointSelector is missing"),
        shardKey(clear.hasShardKeySelector(), clear.getShardKeySelector()));
  }

  /** Maps a batch. One invalid operation fails the whole batch. */
  public static List<UpdateRequest> batch(Points.UpdateBatchPoints batch) {
    return batch.getOperationsList().stream().map(UpdateMapper::operation).toList();
  }

  @SuppressWarnings("deprecation") // older clients still send the two deprecated operations
  private static UpdateRequest operation(Points.PointsUpdateOperation operation) {
    return switch (operation.getOperationCase()) {
      case UPSERT -> {
        var upsert = operation.getUpsert();
        yield new UpdateRequest.Upsert(
            points(upsert.getPointsList()),
            mode(upsert.getUpdateMode()),
            FilterMapper.filter(upsert.hasUpdateFilter(), upsert.getUpdateFilter()),
            shardKey(upsert.hasShardKeySelector(), upsert.getShardKeySelector()));
      }
      case DELETE_DEPRECATED ->
          new UpdateRequest.Delete(
              PointAndFieldSelectorMapper.points(operation.getDeleteDeprecated()), null);
      case DELETE_POINTS -> {
        var delete = operation.getDeletePoints();
        yield new UpdateRequest.Delete(
            target(delete.hasPoints(), delete.getPoints(), "PointSelector is missing"),
            shardKey(delete.hasShardKeySelector(), delete.getShardKeySelector()));
      }
      case SET_PAYLOAD -> {
        var set = operation.getSetPayload();
        yield new UpdateRequest.SetPayload(
            JsonValueMapper.payload(set.getPayloadMap()),
            payloadTarget(set.hasPointsSelector(), set.getPointsSelector()),
            set.hasKey() ? JsonPathMapper.path(set.getKey()) : null,
            shardKey(set.hasShardKeySelector(), set.getShardKeySelector()));
      }
      case OVERWRITE_PAYLOAD -> {
        var set = operation.getOverwritePayload();
        rejectKey(set.getKey());
        yield new UpdateRequest.OverwritePayload(
            JsonValueMapper.payload(set.getPayloadMap()),
            payloadTarget(set.hasPointsSelector(), set.getPointsSelector()),
            shardKey(set.hasShardKeySelector(), set.getShardKeySelector()));
      }
      case DELETE_PAYLOAD -> {
        var delete = operation.getDeletePayload();
        yield new UpdateRequest.DeletePayload(
            JsonPathMapper.paths(delete.getKeysList()),
            payloadTarget(delete.hasPointsSelector(), delete.getPointsSelector()),
            shardKey(delete.hasShardKeySelector(), delete.getShardKeySelector()));
      }
      case CLEAR_PAYLOAD_DEPRECATED ->
          new UpdateRequest.ClearPayload(
              PointAndFieldSelectorMapper.points(operation.getClearPayloadDeprecated()), null);
      case CLEAR_PAYLOAD -> {
        var clear = operation.getClearPayload();
        yield new UpdateRequest.ClearPayload(
            target(clear.hasPoints(), clear.getPoints(), "PointSelector is missing"),
            shardKey(clear.hasShardKeySelector(), clear.getShardKeySelector()));
      }
      case UPDATE_VECTORS -> {
        var update = operation.getUpdateVectors();
        yield new UpdateRequest.UpdateVectors(
            pointVectors(update.getPointsList()),
            FilterMapper.filter(update.hasUpdateFilter(), update.getUpdateFilter()),
            shardKey(update.hasShardKeySelector(), update.getShardKeySelector()));
      }
      case DELETE_VECTORS -> {
        var delete = operation.getDeleteVectors();
        yield deleteVectors(
            delete.hasPointsSelector(),
            delete.getPointsSelector(),
            delete.getVectors(),
            shardKey(delete.hasShardKeySelector(), delete.getShardKeySelector()));
      }
      case OPERATION_NOT_SET -> throw new InvalidArgumentException("Operation is missing");
    };
  }

  private static void rejectKey(String key) {
    if (!key.isEmpty()) {
      throw new InvalidArgumentException(
          "an overwrite replaces the whole payload, so it has no `key`");
    }
  }

  private static PointSelector payloadTarget(boolean given, Points.PointsSelector selector) {
    return target(given, selector, "points_selector is expected");
  }

  private static PointSelector target(
      boolean given, Points.PointsSelector selector, String otherwise) {
    if (!given) {
      throw new InvalidArgumentException(otherwise);
    }
    return PointAndFieldSelectorMapper.points(selector);
  }

  private static @Nullable ShardKeySelector shardKey(
      boolean given, Points.ShardKeySelector selector) {
    return given ? ShardKeyMapper.selector(selector) : null;
  }
}
