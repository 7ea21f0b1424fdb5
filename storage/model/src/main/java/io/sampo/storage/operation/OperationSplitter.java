package io.sampo.storage.operation;

import io.sampo.storage.model.UpdateOperation;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Splits an operation on many points into an equivalent sequence of smaller ones. A filter may
 * match more points than fit in one WAL record or peer message.
 */
public final class OperationSplitter {
  private OperationSplitter() {}

  /**
   * Returns the smaller operations in order.
   *
   * @param maxBytes the estimated size limit; only a single-point operation may exceed it
   */
  public static List<UpdateOperation> of(UpdateOperation operation, long maxBytes) {
    return until(operation, chunk -> OperationSizeEstimator.estimateBytes(chunk) <= maxBytes);
  }

  /** Halves the operation until each result fits or has one point, and returns them in order. */
  public static List<UpdateOperation> until(
      UpdateOperation operation, Predicate<UpdateOperation> fits) {
    return chunks(operation, fits).toList();
  }

  private static Stream<UpdateOperation> chunks(
      UpdateOperation operation, Predicate<UpdateOperation> fits) {
    if (fits.test(operation)) {
      return Stream.of(operation);
    }
    return switch (operation) {
      case UpdateOperation.Upsert(var points) -> halves(points, UpdateOperation.Upsert::new, fits);
      case UpdateOperation.DeletePoints(var ids) ->
          halves(ids, UpdateOperation.DeletePoints::new, fits);
      case UpdateOperation.UpdateVectors(var points) ->
          halves(points, UpdateOperation.UpdateVectors::new, fits);
      case UpdateOperation.DeleteVectors(var ids, var names) ->
          halves(ids, some -> new UpdateOperation.DeleteVectors(some, names), fits);
      case UpdateOperation.SetPayload(var ids, var payload, var key) ->
          halves(ids, some -> new UpdateOperation.SetPayload(some, payload, key), fits);
      case UpdateOperation.OverwritePayload(var ids, var payload) ->
          halves(ids, some -> new UpdateOperation.OverwritePayload(some, payload), fits);
      case UpdateOperation.DeletePayload(var ids, var keys) ->
          halves(ids, some -> new UpdateOperation.DeletePayload(some, keys), fits);
      case UpdateOperation.ClearPayload(var ids) ->
          halves(ids, UpdateOperation.ClearPayload::new, fits);
      case UpdateOperation.PutPayloadKeys(var points) ->
          halves(points, UpdateOperation.PutPayloadKeys::new, fits);
      case UpdateOperation.MergePoints(var points) ->
          halves(points, UpdateOperation.MergePoints::new, fits);
      case UpdateOperation.OfShard _ -> Stream.of(operation);
    };
  }

  private static <T> Stream<UpdateOperation> halves(
      List<T> items,
      Function<List<T>, UpdateOperation> operation,
      Predicate<UpdateOperation> fits) {
    if (items.size() < 2) {
      return Stream.of(operation.apply(items));
    }
    int half = items.size() / 2;
    return Stream.of(items.subList(0, half), items.subList(half, items.size()))
        .flatMap(some -> chunks(operation.apply(some), fits));
  }
}
