package io.sampo.cluster.data.strict;

import io.sampo.storage.model.HardwareUsageCounter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorValue;
import java.util.Collection;
import java.util.function.LongUnaryOperator;

/**
 * A point count with vector and payload sizes in bytes. Describes either a collection's size or an
 * upper bound on what a request adds.
 */
public record PointCountAndBytes(long points, long vectorBytes, long payloadBytes) {
  public static final PointCountAndBytes NONE = new PointCountAndBytes(0, 0, 0);

  /**
   * The size assumed for a payload update by filter, which affects an unknown number of points. The
   * value exceeds any size limit.
   */
  private static final long UNKNOWN_SIZE_BYTES = 1L << 50;

  public PointCountAndBytes plus(PointCountAndBytes other) {
    return new PointCountAndBytes(
        points + other.points, vectorBytes + other.vectorBytes, payloadBytes + other.payloadBytes);
  }

  /** Returns an upper bound on what a request adds, or {@link #NONE} if it cannot add data. */
  public static PointCountAndBytes of(UpdateRequest request) {
    return of(request, _ -> UNKNOWN_SIZE_BYTES);
  }

  /**
   * Adds an update's vector and payload bytes to the hardware usage counters. An update by filter
   * is counted as if it affected one point.
   */
  public static void charge(UpdateRequest request, HardwareUsageCounter account) {
    var sizes = of(request, bytes -> bytes);
    account.add(HardwareUsageCounter.Counter.VECTOR_IO_WRITE, sizes.vectorBytes);
    account.add(HardwareUsageCounter.Counter.PAYLOAD_IO_WRITE, sizes.payloadBytes);
  }

  private static PointCountAndBytes of(UpdateRequest request, LongUnaryOperator byFilter) {
    return switch (request) {
      case UpdateRequest.Upsert upsert ->
          upsert.points().stream()
              .map(point ->
                  new PointCountAndBytes(
                      1, bytes(point.vectors().values()), point.payload().cbor().length))
              .reduce(NONE, PointCountAndBytes::plus);
      case UpdateRequest.UpdateVectors update ->
          update.points().stream()
              .map(point -> new PointCountAndBytes(0, bytes(point.vectors().values()), 0))
              .reduce(NONE, PointCountAndBytes::plus);
      case UpdateRequest.SetPayload set -> payload(set.payload(), set.points(), byFilter);
      case UpdateRequest.OverwritePayload set -> payload(set.payload(), set.points(), byFilter);
      case UpdateRequest.Delete _,
          UpdateRequest.DeleteVectors _,
          UpdateRequest.DeletePayload _,
          UpdateRequest.ClearPayload _ ->
          NONE;
    };
  }

  private static PointCountAndBytes payload(
      Payload payload, PointSelector points, LongUnaryOperator byFilter) {
    return new PointCountAndBytes(
        0,
        0,
        switch (points) {
          case PointSelector.Ids(var ids) -> (long) ids.size() * payload.cbor().length;
          case PointSelector.Matching _ -> byFilter.applyAsLong(payload.cbor().length);
        });
  }

  private static long bytes(Collection<VectorValue> vectors) {
    long values = 0;
    for (var vector : vectors) {
      values +=
          switch (vector) {
            case VectorValue.Dense(var dense) -> dense.length;
            case VectorValue.Sparse(var indices, _) -> 2L * indices.length;
            case VectorValue.Multi(var flat, _) -> flat.length;
            case VectorValue.Pending _ -> 0;
          };
    }
    return values * Float.BYTES;
  }
}
