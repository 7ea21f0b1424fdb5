package io.sampo.cluster.data.admission;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.strict.PointCountAndBytes;
import io.sampo.cluster.data.strict.StrictMode;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.UpdateResult;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Enforces strict mode's limits on the size of a collection, and on the vectors that were embedded.
 *
 * <p>It caches the estimated size of each collection that has a size limit. An estimate is the size
 * that the shards last reported, plus the writes accepted since then. It is refreshed before any
 * write is rejected. It is also refreshed periodically, because other peers accept writes too.
 * Thread-safe.
 */
public final class SizeLimitStep implements AdmissionStep {
  /** The number of writes after which an estimate is refreshed. */
  static final int MAX_WRITES_PER_ESTIMATE = 32;

  private final Function<CollectionEntry, CompletionStage<PointCountAndBytes>> shards;
  private final Map<UUID, Estimate> known = new ConcurrentHashMap<>();

  private record Estimate(PointCountAndBytes most, int changes) {
    Estimate and(PointCountAndBytes growth) {
      return new Estimate(most.plus(growth), changes + 1);
    }
  }

  public SizeLimitStep(Function<CollectionEntry, CompletionStage<PointCountAndBytes>> shards) {
    this.shards = shards;
  }

  @Override
  public CompletionStage<List<UpdateResult>> update(IncomingUpdate update, Admission next) {
    var strict = update.strict();
    return strict == null
        ? next.update(update)
        : next.updateAfter(update, () -> check(update, strict));
  }

  private CompletionStage<?> check(IncomingUpdate update, StrictMode strict) {
    if (!update.options().originals().isEmpty()) {
      update.requests().forEach(strict::check);
    }
    if (!strict.limitsSizes()) {
      return Admission.PASSED;
    }
    var growth =
        update.requests().stream()
            .map(PointCountAndBytes::of)
            .reduce(PointCountAndBytes.NONE, PointCountAndBytes::plus);
    return growth.equals(PointCountAndBytes.NONE)
        ? Admission.PASSED
        : admit(update.entry(), strict, growth);
  }

  /** Adds a write's {@code growth} to the estimated size; fails if a size limit is reached. */
  CompletionStage<Void> admit(CollectionEntry entry, StrictMode mode, PointCountAndBytes growth) {
    var last = known.get(entry.uuid());
    if (last != null
        && last.changes() < MAX_WRITES_PER_ESTIMATE
        && mode.full(last.most()).isEmpty()) {
      known.computeIfPresent(entry.uuid(), (_, now) -> now.and(growth));
      return CompletableFuture.completedStage(null);
    }
    return shards
        .apply(entry)
        .exceptionally(
            _ -> PointCountAndBytes.NONE) // if a shard is down, the write will fail later
        .thenAccept(held -> {
          known.put(entry.uuid(), new Estimate(held.plus(growth), 0));
          RejectedException.throwIfPresent(mode.full(held));
        });
  }

  @Override
  public void evict(UUID collection) {
    known.remove(collection);
  }
}
