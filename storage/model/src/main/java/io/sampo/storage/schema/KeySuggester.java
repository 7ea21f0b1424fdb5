package io.sampo.storage.schema;

import java.util.Collection;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds the known key that a mistyped one probably means. */
public final class KeySuggester {
  private KeySuggester() {}

  /** Returns the most similar known key, if one is close enough to suggest. */
  public static Optional<String> nearest(String key, Collection<String> known) {
    var limit = 1 + key.length() / 5; // up to one edit in five letters counts as a typo
    @Nullable String nearest = null;
    var least = limit + 1;
    for (var name : known) {
      // The difference in length is a lower bound, which spares the work for a huge key.
      if (Math.abs(key.length() - name.length()) < least) {
        var distance = distance(key, name);
        if (distance < least) {
          least = distance;
          nearest = name;
        }
      }
    }
    return Optional.ofNullable(nearest);
  }

  private static int distance(String one, String other) {
    var row = new int[other.length() + 1];
    for (var j = 0; j <= other.length(); j++) {
      row[j] = j;
    }
    for (var i = 1; i <= one.length(); i++) {
      var diagonal = row[0];
      row[0] = i;
      for (var j = 1; j <= other.length(); j++) {
        var above = row[j];
        var change = diagonal + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
        row[j] = Math.min(change, 1 + Math.min(above, row[j - 1]));
        diagonal = above;
      }
    }
    return row[other.length()];
  }
}
