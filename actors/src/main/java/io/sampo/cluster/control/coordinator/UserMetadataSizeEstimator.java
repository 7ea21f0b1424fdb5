package io.sampo.cluster.control.coordinator;

import io.sampo.cluster.control.catalog.CatalogState;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Estimates the heap that aliases, cluster metadata keys and collection metadata take. */
final class UserMetadataSizeEstimator {
  /** Estimated heap for one object and its slot in a list or map. */
  private static final int VALUE_BYTES = 40;

  private UserMetadataSizeEstimator() {}

  static long bytes(CatalogState state) {
    long bytes = ofValue(state.aliases()) + ofValue(state.keys());
    for (var entry : state.collections().values()) {
      var metadata = entry.config().metadata();
      bytes += metadata == null ? 0 : ofValue(metadata);
    }
    return bytes;
  }

  private static long ofValue(@Nullable Object value) {
    return VALUE_BYTES
        + switch (value) {
          case String text -> text.length();
          case List<?> list -> list.stream().mapToLong(UserMetadataSizeEstimator::ofValue).sum();
          case Map<?, ?> map ->
              map.entrySet().stream()
                  .mapToLong(member -> ofValue(member.getKey()) + ofValue(member.getValue()))
                  .sum();
          case null, default -> 0;
        };
  }
}
