package io.sampo.storage.schema;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A key of a collection's metadata that looks like a {@link CollectionSetting} but has no effect.
 *
 * @param reason completes the sentence "The key has no effect, because ..."
 */
public record IgnoredSetting(String key, String reason, String remedy) {
  /** Limit per collection, since clients can store any number of keys. */
  private static final int MAX_REPORTED = 16;

  private static final List<String> KEYS =
      CollectionSetting.all().stream().map(CollectionSetting::key).toList();

  /** Returns the values that older releases stored under a setting's key, and likely typos. */
  public static List<IgnoredSetting> in(CollectionConfig config) {
    var metadata = config.metadata();
    if (metadata == null) {
      return List.of();
    }
    return metadata.entrySet().stream()
        .flatMap(entry -> of(entry.getKey(), entry.getValue(), config.settings()).stream())
        .limit(MAX_REPORTED)
        .toList();
  }

  private static Optional<IgnoredSetting> of(
      String key, @Nullable Object value, CollectionSettings settings) {
    if (value == null || settings.values().containsKey(key)) {
      return Optional.empty();
    }
    if (key.equals(CollectionSetting.FORK_OF)) {
      return Optional.of(
          new IgnoredSetting(
              key,
              "only a request that creates a collection can make a fork",
              "Send it when you create a new collection, and remove it here"));
    }
    if (KEYS.contains(key)) {
      return Optional.of(
          new IgnoredSetting(
              key,
              "it was stored before it became a setting",
              "Set it again to apply it, or remove it"));
    }
    return KeySuggester.nearest(key.toLowerCase(Locale.ROOT), KEYS)
        .map(near ->
            new IgnoredSetting(
                key, "it is not a setting", "Use `" + near + "` if you meant that setting"));
  }

  /** Returns one sentence without the remedy and without a full stop. */
  public String description() {
    return "The metadata key `%s` has no effect, because %s".formatted(key, reason);
  }
}
