package io.sampo.cluster.data.strict;

import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.UpdateRequest;
import java.util.List;
import java.util.Optional;

/** Computes the rate limit tokens that a request costs. For queries, see {@link QueryCost}. */
public final class RequestCost {
  private RequestCost() {}

  /**
   * Returns a read's rate limit cost. Each query stage costs one token, plus one for each condition
   * of its filter.
   */
  public static long of(List<Filter> stages) {
    return stages.stream().mapToLong(filter -> 1 + FilterLimits.conditions(filter)).sum();
  }

  /**
   * Returns the cost of an update: one token per point, and at least one.
   *
   * @param matching the estimated number of points that its {@link #filter} selects
   */
  public static long of(UpdateRequest request, long matching) {
    long named =
        switch (request) {
          case UpdateRequest.Upsert upsert -> upsert.points().size();
          case UpdateRequest.UpdateVectors update -> update.points().size();
          case UpdateRequest.DeleteVectors delete -> delete.ids() == null ? 0 : delete.ids().size();
          case UpdateRequest.Delete delete -> named(delete.points());
          case UpdateRequest.SetPayload set -> named(set.points());
          case UpdateRequest.OverwritePayload set -> named(set.points());
          case UpdateRequest.DeletePayload delete -> named(delete.points());
          case UpdateRequest.ClearPayload clear -> named(clear.points());
        };
    return Math.max(1, named + matching);
  }

  private static long named(PointSelector points) {
    return points instanceof PointSelector.Ids(var ids) ? ids.size() : 0;
  }

  /** Returns the filter by which an update selects points, if it has one. */
  public static Optional<Filter> filter(UpdateRequest request) {
    return switch (request) {
      case UpdateRequest.Upsert _, UpdateRequest.UpdateVectors _ -> Optional.empty();
      case UpdateRequest.DeleteVectors delete -> Optional.ofNullable(delete.filter());
      case UpdateRequest.Delete delete -> filter(delete.points());
      case UpdateRequest.SetPayload set -> filter(set.points());
      case UpdateRequest.OverwritePayload set -> filter(set.points());
      case UpdateRequest.DeletePayload delete -> filter(delete.points());
      case UpdateRequest.ClearPayload clear -> filter(clear.points());
    };
  }

  private static Optional<Filter> filter(PointSelector points) {
    return points instanceof PointSelector.Matching(var filter)
        ? Optional.of(filter)
        : Optional.empty();
  }
}
