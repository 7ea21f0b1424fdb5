package io.sampo.lifetime;

import io.sampo.harness.Dice;
import io.sampo.harness.Waits;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a copy must equal.
 *
 * @param states what it may hold: several if writes overlapped
 * @param shards the number of shards of each key, or null if a resharding overlapped
 * @param waitingTenant the tenant whose own key was still empty
 */
record Original(
    String collection,
    List<Model> states,
    @Nullable Map<String, Integer> shards,
    @Nullable String waitingTenant) {

  /**
   * Describes the life's collection, and writes to it until a copy has been made if it overlaps.
   */
  static Original of(Life life, Dice dice, Supplier<CompletableFuture<?>> copying) {
    life.checkPoints(); // notes the bits that the copy must have
    var shards = life.shards.mayBeResharding() ? null : life.shards.counts();
    var pending = copying.get();
    var states =
        life.overlaps
            ? life.writer.writeMeanwhile(dice, pending, life.model.vectors.keySet())
            : List.of(life.model);
    Waits.join(pending);
    return new Original(life.collection, states, shards, life.shards.waitingTenant());
  }

  Original with(List<Model> others) {
    return new Original(collection, others, shards, waitingTenant);
  }

  /**
   * Returns whether a restore can replace the points of the life's collection.
   *
   * @param own whether that is still the same collection, whose vectors may have other names now
   */
  boolean fits(Life life, boolean own) {
    var state = states.getLast();
    var model = life.model;
    return shards != null
        && agree(shards, life.shards.counts())
        && agree(state.vectors, model.vectors)
        && (own || state.vectors.equals(model.vectors))
        && (waitingTenant == null || waitingTenant.equals(life.shards.waitingTenant()))
        // Otherwise a tenant would have points in its own key and in the shared one.
        && Keys.TENANTS.stream().allMatch(k -> state.keys.contains(k) == model.keys.contains(k));
  }

  private static <T> boolean agree(Map<String, T> one, Map<String, T> other) {
    return one.entrySet().stream()
        .allMatch(
            entry -> entry.getValue().equals(other.getOrDefault(entry.getKey(), entry.getValue())));
  }
}
