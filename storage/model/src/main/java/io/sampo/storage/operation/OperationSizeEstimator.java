package io.sampo.storage.operation;

import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointVectors;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** Estimates the size of an operation in memory and in the WAL, for enforcing limits. */
public final class OperationSizeEstimator {
  /** Estimated bytes that every logged operation takes in addition to its points. */
  public static final long FIXED_BYTES = 64;

  private static final long BYTES_PER_ID = 24;
  private static final long BYTES_PER_STAMP = 32;
  private static final long OBJECT_BYTES_PER_POINT = 112;
  private static final long OBJECT_BYTES_PER_VECTOR = 80;

  private OperationSizeEstimator() {}

  /** Estimates the encoded size, excluding vector names. */
  public static long estimateBytes(UpdateOperation update) {
    return FIXED_BYTES
        + switch (update) {
          case UpdateOperation.Upsert(var points) ->
              sum(points, point -> vectors(point.vectors()) + point.payload().cbor().length);
          case UpdateOperation.UpdateVectors(var points) ->
              sum(points, point -> vectors(point.vectors()));
          case UpdateOperation.DeletePoints(var ids) -> BYTES_PER_ID * ids.size();
          case UpdateOperation.DeleteVectors(var ids, _) -> BYTES_PER_ID * ids.size();
          case UpdateOperation.SetPayload(var ids, var payload, _) ->
              BYTES_PER_ID * ids.size() + payload.cbor().length;
          case UpdateOperation.OverwritePayload(var ids, var payload) ->
              BYTES_PER_ID * ids.size() + payload.cbor().length;
          case UpdateOperation.DeletePayload(var ids, _) -> BYTES_PER_ID * ids.size();
          case UpdateOperation.ClearPayload(var ids) -> BYTES_PER_ID * ids.size();
          case UpdateOperation.PutPayloadKeys(var points) ->
              sum(points, keys -> keys.set().cbor().length);
          case UpdateOperation.MergePoints(var points) ->
              sum(points, OperationSizeEstimator::state);
          case UpdateOperation.OfShard _ -> 0L;
        };
  }

  private static <T> long sum(List<T> points, ToLongFunction<T> contentBytes) {
    long sum = 0;
    for (T point : points) {
      sum += BYTES_PER_ID + contentBytes.applyAsLong(point);
    }
    return sum;
  }

  private static long state(ReplicatedPoint point) {
    int stamps = 1 + point.stamps().keys().size() + point.stamps().vectors().size();
    return vectors(point.vectors()) + point.payload().cbor().length + BYTES_PER_STAMP * stamps;
  }

  /** Estimates the heap overhead of the operation's objects beyond {@link #estimateBytes}. */
  public static long objectBytes(UpdateOperation update) {
    return switch (update) {
      case UpdateOperation.Upsert(var points) -> objectBytes(points, Point::vectors);
      case UpdateOperation.UpdateVectors(var points) -> objectBytes(points, PointVectors::vectors);
      case UpdateOperation.MergePoints(var points) ->
          2 * objectBytes(points, ReplicatedPoint::vectors);
      case UpdateOperation.PutPayloadKeys(var points) -> OBJECT_BYTES_PER_POINT * points.size();
      case UpdateOperation.DeletePoints _,
          UpdateOperation.DeleteVectors _,
          UpdateOperation.SetPayload _,
          UpdateOperation.OverwritePayload _,
          UpdateOperation.DeletePayload _,
          UpdateOperation.ClearPayload _,
          UpdateOperation.OfShard _ ->
          0L;
    };
  }

  private static <T> long objectBytes(
      List<T> points, Function<T, Map<String, VectorValue>> vectors) {
    long sum = 0;
    for (T point : points) {
      sum += OBJECT_BYTES_PER_POINT + OBJECT_BYTES_PER_VECTOR * vectors.apply(point).size();
    }
    return sum;
  }

  /**
   * Returns the bytes stored by setting one payload on many points: the payload's size times the
   * number of points. Returns 0 for operations that do not set or overwrite a payload.
   */
  public static long repeatedBytes(UpdateOperation update) {
    if (update instanceof UpdateOperation.SetPayload(var ids, var payload, _)) {
      return (long) ids.size() * payload.cbor().length;
    }
    return update instanceof UpdateOperation.OverwritePayload(var ids, var payload)
        ? (long) ids.size() * payload.cbor().length
        : 0;
  }

  private static long vectors(Map<String, VectorValue> vectors) {
    long sum = 0;
    for (VectorValue vector : vectors.values()) {
      sum +=
          switch (vector) {
            case VectorValue.Dense(var values) -> 4L * values.length;
            case VectorValue.Sparse(var indices, _) -> 8L * indices.length;
            case VectorValue.Pending pending -> throw pending.unresolved();
            case VectorValue.Multi(var flat, _) -> 4L * flat.length;
          };
    }
    return sum;
  }
}
