package io.sampo.lifetime;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A state of a collection that can be restored.
 *
 * @param states what it may hold: several if writes overlapped
 * @param shards the number of shards of each key, or null if a resharding overlapped
 */
record Saved(
    Source source, String collection, List<Model> states, @Nullable Map<String, Integer> shards) {
  /** Where the state is kept. */
  sealed interface Source {}

  record Backup(String name) implements Source {}

  /** The names of snapshots that together have all shards, by the peers that have them. */
  record Snapshots(Map<Integer, String> names) implements Source {}

  record Moment(Instant time) implements Source {}

  /** Returns whether a restore can replace the points of a collection. */
  boolean fits(Model model, Map<String, Integer> present) {
    var state = states.getLast();
    return shards != null
        && state.vectors.equals(model.vectors)
        && shards.entrySet().stream()
            .allMatch(
                key -> key.getValue().equals(present.getOrDefault(key.getKey(), key.getValue())))
        // Otherwise a tenant would have points in its own key and in the shared one.
        && Keys.TENANTS.stream().allMatch(k -> state.keys.contains(k) == model.keys.contains(k));
  }
}
