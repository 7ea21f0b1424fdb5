package io.sampo.storage.schema;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain CollectionSetting settings} in effect for a collection.
 *
 * <p>They are stored beside the collection's {@code metadata} and never derived from it. Older
 * releases accepted any value under a setting's key, and such a value takes effect only when a
 * client sets it again.
 *
 * @param values the values that clients have set, by key. Undeclared keys, which a snapshot of a
 *     later release may have, are dropped.
 */
public record CollectionSettings(Map<String, Object> values) {
  public static final CollectionSettings DEFAULTS = new CollectionSettings(Map.of());

  /**
   * Validates the values.
   *
   * @throws InvalidSettingException if a setting does not accept its value
   */
  public CollectionSettings {
    var parsed = new TreeMap<String, Object>();
    for (var setting : CollectionSetting.all()) {
      var value = values.get(setting.key());
      if (value != null) {
        parsed.put(setting.key(), setting.parse(value));
      }
    }
    values = Collections.unmodifiableMap(parsed);
  }

  @SuppressWarnings("unchecked") // the constructor has parsed each value with its setting's type
  public <T> T get(CollectionSetting<T> setting) {
    return (T) values.getOrDefault(setting.key(), setting.defaultValue());
  }

  /** Returns the number of in-sync replicas that a shard needs to accept writes. */
  public int minInSync() {
    return get(CollectionSetting.MIN_IN_SYNC);
  }

  public boolean isLinearizable() {
    return get(CollectionSetting.CONSISTENCY).equals("linearizable");
  }

  /** Returns the recall that searches without a beam should reach, or 0 if there is no target. */
  public double recall() {
    return get(CollectionSetting.RECALL);
  }

  /** Returns when points expire, or empty if they never do. */
  public Optional<Expiry> expiry() {
    return Expiry.parse(get(CollectionSetting.EXPIRY));
  }

  /** Returns how long the change stream retains operations, or empty if it is off. */
  public Optional<Duration> changeRetention() {
    return get(CollectionSetting.CHANGES).get("retain_sec") instanceof Long seconds
        ? Optional.of(Duration.ofSeconds(seconds))
        : Optional.empty();
  }

  /** Returns true if the operations are archived for a restore to a moment. */
  public boolean isArchived() {
    var changes = get(CollectionSetting.CHANGES);
    return !changes.isEmpty() && changes.getOrDefault("archive", true).equals(true);
  }

  /** Applies the {@code metadata} of a request, in which {@code null} restores a default. */
  CollectionSettings updatedBy(Map<String, @Nullable Object> metadata) {
    var updated = new HashMap<>(values);
    for (var setting : CollectionSetting.all()) {
      var value = metadata.get(setting.key());
      if (value != null) {
        updated.put(setting.key(), value);
      } else if (metadata.containsKey(setting.key())) {
        updated.remove(setting.key());
      }
    }
    return new CollectionSettings(updated);
  }
}
