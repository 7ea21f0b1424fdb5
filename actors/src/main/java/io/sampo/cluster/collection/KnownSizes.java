package io.sampo.cluster.collection;

import io.sampo.cluster.catalog.CollectionEntry;
import io.sampo.cluster.strict.Sizes;
import io.sampo.cluster.strict.StrictMode;
import io.sampo.storage.model.RefusedException;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Caches size estimates for collections with strict mode size limits: the size last reported by the
 * shards plus the writes admitted since. The estimate is refreshed before a write is rejected, and
 * periodically because other peers admit writes too. Thread-safe.
 */
final class KnownSizes {
  /** The number of writes after which an estimate is refreshed. */
  static final int LONGEST_TRUST = 32;

  private final Function<CollectionEntry, CompletionStage<Sizes>> shards;
  private final Map<UUID, Known> known = new ConcurrentHashMap<>();

  private record Known(Sizes most, int changes) {
    Known and(Sizes growth) {
      return new Known(most.plus(growth), changes + 1);
    }
  }

  /**
   * Creates an empty cache.
   *
   * @param shards fetches a collection's current size from its shards
   */
  KnownSizes(Function<CollectionEntry, CompletionStage<Sizes>> shards) {
    this.shards = shards;
  }

  /** Admits a write that may add up to {@code growth}, or fails if the collection is full. */
  CompletionStage<Void> admit(CollectionEntry entry, StrictMode mode, Sizes growth) {
    var last = known.get(entry.uuid());
    if (last != null && last.changes() < LONGEST_TRUST && mode.full(last.most()).isEmpty()) {
      known.computeIfPresent(entry.uuid(), (_, now) -> now.and(growth));
      return CompletableFuture.completedStage(null);
    }
    return shards
        .apply(entry)
        .exceptionally(_ -> Sizes.NONE) // the write itself reports an unreachable shard
        .thenAccept(
            held -> {
              known.put(entry.uuid(), new Known(held.plus(growth), 0));
              mode.full(held)
                  .ifPresent(
                      refusal -> {
                        throw new RefusedException(refusal);
                      });
            });
  }

  /** Evicts the estimates of all collections except the given ones. */
  void keep(Set<UUID> collections) {
    known.keySet().retainAll(collections);
  }
}
