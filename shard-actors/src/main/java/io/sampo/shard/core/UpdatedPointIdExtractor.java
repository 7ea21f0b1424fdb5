package io.sampo.shard.core;

import io.sampo.storage.model.PayloadKeyEdit;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointVectors;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.UpdateOperation;
import java.util.List;

/** Extracts the ids of the points that an update operation may have changed. */
public final class UpdatedPointIdExtractor {
  private UpdatedPointIdExtractor() {}

  public static List<PointId> of(UpdateOperation update) {
    return switch (update) {
      case UpdateOperation.Upsert(var points) -> points.stream().map(Point::id).toList();
      case UpdateOperation.DeletePoints(var ids) -> ids;
      case UpdateOperation.UpdateVectors(var points) ->
          points.stream().map(PointVectors::id).toList();
      case UpdateOperation.DeleteVectors(var ids, _) -> ids;
      case UpdateOperation.SetPayload(var ids, _, _) -> ids;
      case UpdateOperation.OverwritePayload(var ids, _) -> ids;
      case UpdateOperation.DeletePayload(var ids, _) -> ids;
      case UpdateOperation.PutPayloadKeys(var points) ->
          points.stream().map(PayloadKeyEdit::id).toList();
      case UpdateOperation.ClearPayload(var ids) -> ids;
      case UpdateOperation.MergePoints(var points) ->
          points.stream().map(ReplicatedPoint::id).toList();
      case UpdateOperation.OfShard _ -> List.of();
    };
  }
}
