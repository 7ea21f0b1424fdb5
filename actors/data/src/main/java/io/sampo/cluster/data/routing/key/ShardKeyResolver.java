package io.sampo.cluster.data.routing.key;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardKeyEntry;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.ShardKeySelector;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Resolves a shard key selector, including its fallback, from the replica states of each key.
 * Unknown keys are rejected. Has no side effects.
 */
public final class ShardKeyResolver {
  private ShardKeyResolver() {}

  /** Looks up the replica sets of a key's shards, or empty if the key does not exist. */
  @FunctionalInterface
  public interface Keys {
    Optional<List<ReplicaSet>> of(ShardKey key);
  }

  /** Returns the distinct shard keys that a read must query; empty if the selector is empty. */
  public static List<ShardKey> readers(ShardKeySelector selector, Keys keys) {
    var fallback = fallback(selector);
    if (fallback.isEmpty()) {
      return named(selector, keys, Rejection.BadRequest::new);
    }
    var target = selector.keys().getFirst();
    return isUsable(keys.of(target), ReplicaState::servesReads)
        ? List.of(target)
        : List.of(requireFallback(target, fallback.get(), keys));
  }

  /**
   * Returns the distinct shard keys that a write is sent to; never empty. Until a target is Active,
   * that is its fallback, where {@link #hasLeftFallback} may hold the write back.
   */
  public static List<ShardKey> writers(ShardKeySelector selector, Keys keys) {
    var fallback = fallback(selector);
    if (fallback.isEmpty()) {
      if (selector.keys().isEmpty()) {
        throw RejectedException.badInput("Empty shard keys selection");
      }
      return named(selector, keys, Rejection.BadInput::new);
    }
    var target = selector.keys().getFirst();
    return isUsable(keys.of(target), ReplicaState::isActive)
        ? List.of(target)
        : List.of(requireFallback(target, fallback.get(), keys));
  }

  /**
   * Returns true if the fallback must take no more writes for {@code target}, because that key
   * serves them or is receiving the last points of a move.
   */
  public static boolean hasLeftFallback(CollectionEntry entry, ShardKey target) {
    var shards =
        entry.key(target).map(ShardKeyEntry::shards).orElse(List.of()).stream()
            .map(shard -> List.copyOf(entry.shards().getOrDefault(shard, Map.of()).values()))
            .toList();
    return shards.contains(List.of(ReplicaState.RECOVERY))
        || shards.contains(List.of(ReplicaState.ACTIVE_READ))
        || (!shards.isEmpty()
            && shards.stream()
                .allMatch(states -> states.stream().anyMatch(ReplicaState::isActive)));
  }

  private static Optional<ShardKey> fallback(ShardKeySelector selector) {
    var fallback = Optional.ofNullable(selector.fallback());
    if (fallback.isPresent() && selector.keys().size() != 1) {
      throw RejectedException.badInput("A fallback shard key needs exactly one target shard key");
    }
    return fallback;
  }

  private static List<ShardKey> named(
      ShardKeySelector selector, Keys keys, Function<String, Rejection> rejection) {
    for (var key : selector.keys()) {
      if (keys.of(key).isEmpty()) {
        throw new RejectedException(
            rejection.apply("Shard key %s not found".formatted(key.shown())));
      }
    }
    return selector.keys().stream().distinct().toList();
  }

  private static boolean isUsable(Optional<List<ReplicaSet>> shards, Predicate<ReplicaState> good) {
    return shards
        .filter(sets -> !sets.isEmpty())
        .filter(sets -> sets.stream().allMatch(set -> hasEnabledReplica(set, good)))
        .isPresent();
  }

  private static boolean hasEnabledReplica(ReplicaSet set, Predicate<ReplicaState> good) {
    return set.states().entrySet().stream()
        .anyMatch(entry -> good.test(entry.getValue()) && set.isEnabled(entry.getKey()));
  }

  private static ShardKey requireFallback(ShardKey target, ShardKey fallback, Keys keys) {
    if (keys.of(fallback).isPresent()) {
      return fallback;
    }
    var neither =
        "Neither target shard key %s nor fallback shard key %s "
            .formatted(target.shown(), fallback.shown());
    boolean exists = keys.of(target).filter(sets -> !sets.isEmpty()).isPresent();
    throw new RejectedException(
        exists
            ? new Rejection.ShardUnavailable(neither + "have active replicas")
            : new Rejection.NotFound(neither + "exist not found"));
  }
}
