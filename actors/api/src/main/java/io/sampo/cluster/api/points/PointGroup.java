package io.sampo.cluster.api.points;

import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ScoredPoint;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A group of hits that share a payload value, best first.
 *
 * @param lookup the group's point in the lookup collection, if any
 */
public record PointGroup(Id id, List<ScoredPoint> hits, @Nullable PointRecord lookup) {
  public PointGroup {
    hits = List.copyOf(hits);
  }

  /** The payload value that identifies a group. */
  public sealed interface Id {
    record Text(String value) implements Id {}

    record Int(long value) implements Id {}

    /** An unsigned integer above the signed 64-bit range. */
    record Unsigned(long value) implements Id {}

    /** Returns this value as a point id, or empty if it is not a valid one. */
    default Optional<PointId> point() {
      return switch (this) {
        case Text(var value) -> PointId.parseUuid(value);
        case Int(var value) -> value < 0 ? Optional.empty() : Optional.of(PointId.num(value));
        case Unsigned(var value) -> Optional.of(PointId.num(value));
      };
    }
  }
}
