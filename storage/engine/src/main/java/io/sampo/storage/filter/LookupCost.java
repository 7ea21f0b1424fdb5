package io.sampo.storage.filter;

import io.sampo.storage.index.field.SegmentPayloadIndexes;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.shard.Deadline;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Estimates the nanoseconds that a segment's indexes take to turn conditions into bitmaps. */
record LookupCost(SegmentPayloadIndexes indexes, int bound, Deadline deadline) {
  private static final long ID_NANOS = 100;

  long of(Condition condition) {
    return of(condition, null);
  }

  long of(List<Condition> conditions) {
    return of(conditions.stream(), null);
  }

  /** Sums the costs of conditions whose keys are relative to the elements of {@code array}. */
  private long of(Stream<Condition> conditions, @Nullable JsonPath array) {
    return conditions.mapToLong(condition -> of(condition, array)).sum();
  }

  private long of(Condition condition, @Nullable JsonPath array) {
    deadline.check();
    return switch (condition) {
      case Condition.Field field ->
          indexes.lookupNanos(array == null ? field.key() : field.key().under(array), field, bound);
      case Condition.HasId(var ids) -> ids.size() * ID_NANOS;
      case Condition.Sub(var filter) -> of(filter.conditions(), array);
      case Condition.Nested(var key, var filter) ->
          array == null ? of(filter.conditions(), key.each()) : 0;
      case Condition.IsEmpty _,
          Condition.IsNull _,
          Condition.HasVector _,
          Condition.Slice _,
          Condition.HashIn _ ->
          0;
    };
  }
}
