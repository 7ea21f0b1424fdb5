package io.sampo.storage.qdrant.wal;

import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A Qdrant WAL operation, expressed as a change to a single point. The WAL can be replayed point by
 * point, because an operation's effect on a point never depends on other points. An empty {@code
 * Optional} stands for a point that does not exist.
 *
 * @param ids the points that the operation targets, or {@code null} if it may affect any point
 * @param condition tested once, on the point as it is before the operation
 */
public record WalOperation(
    long index, @Nullable List<PointId> ids, Predicate<Optional<Point>> condition, Edit edit) {
  /** Computes the new state of a point. */
  @FunctionalInterface
  public interface Edit {
    /**
     * Returns the point's new state. If the operation has an id list, {@code position} is the
     * point's index in that list.
     */
    Optional<Point> apply(Optional<Point> point, int position);
  }
}
