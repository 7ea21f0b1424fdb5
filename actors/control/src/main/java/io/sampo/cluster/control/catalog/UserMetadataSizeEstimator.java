package io.sampo.cluster.control.catalog;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Estimates the heap that aliases, cluster metadata keys and collection metadata take. */
final class UserMetadataSizeEstimator {
  /** Estimated heap for one object and its slot in a list or map. */
  private static final int VALUE_BYTES = 40;

  private UserMetadataSizeEstimator() {}

  /**
   * Returns the size of an alias or a cluster metadata key; 0 for a null value, or a key of {@link
   * VolumeRules}.
   */
  static long bytes(String name, @Nullable String value) {
    return value == null || VolumeRules.isOwn(name) ? 0 : ofValue(name) + ofValue(value);
  }

  /** Returns the size of a collection's metadata; 0 if the entry is null. */
  static long bytes(@Nullable CollectionEntry entry) {
    var metadata = entry == null ? null : entry.config().metadata();
    return metadata == null ? 0 : ofValue(metadata);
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
