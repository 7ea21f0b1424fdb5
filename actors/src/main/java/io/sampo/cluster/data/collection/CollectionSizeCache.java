package io.sampo.cluster.data.collection;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.strict.DataSize;
import io.sampo.cluster.data.strict.StrictMode;
import io.sampo.storage.model.RejectedException;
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
final class CollectionSizeCache {
  /** The number of writes after which an estimate is refreshed. */
  static final int MAX_WRITES_PER_ESTIMATE = 32;

  private final Function<CollectionEntry, CompletionStage<DataSize>> shards;
  private final Map<UUID, Estimate> known = new ConcurrentHashMap<>();

  private record Estimate(DataSize most, int changes) {
    Estimate and(DataSize growth) {
      return new Estimate(most.plus(growth), changes + 1);
    }
  }

  CollectionSizeCache(Function<CollectionEntry, CompletionStage<DataSize>> shards) {
    this.shards = shards;
  }

  /** Adds a write's {@code growth} to the estimated size; fails if a size limit is reached. */
  CompletionStage<Void> admit(CollectionEntry entry, StrictMode mode, DataSize growth) {
    var last = known.get(entry.uuid());
    if (last != null
        && last.changes() < MAX_WRITES_PER_ESTIMATE
        && mode.full(last.most()).isEmpty()) {
      known.computeIfPresent(entry.uuid(), (_, now) -> now.and(growth));
      return CompletableFuture.completedStage(null);
    }
    return shards
        .apply(entry)
        .exceptionally(_ -> DataSize.NONE) // the write itself reports an unreachable shard
        .thenAccept(
            held -> {
              known.put(entry.uuid(), new Estimate(held.plus(growth), 0));
              mode.full(held)
                  .ifPresent(
                      rejection -> {
                        throw new RejectedException(rejection);
                      });
            });
  }

  /** Evicts the estimates of all collections except the given ones. */
  void retainOnly(Set<UUID> collections) {
    known.keySet().retainAll(collections);
  }
}
