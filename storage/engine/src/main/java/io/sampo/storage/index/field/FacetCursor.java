package io.sampo.storage.index.field;

import io.sampo.storage.model.FacetHit;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the values of an index in ascending order, with their row counts. Not thread-safe.
 */
@FunctionalInterface
public interface FacetCursor {
  /** Values that are counted under one acquisition of an index's lock. */
  int BATCH = 64;

  /** Returns the next value whose count is positive, or {@code null} at the end. */
  @Nullable FacetHit next();

  default void forEach(Consumer<FacetHit> action) {
    for (var hit = next(); hit != null; hit = next()) {
      action.accept(hit);
    }
  }

  /** Returns a cursor that reads ahead, and has {@code guard} run each batch. */
  default FacetCursor inBatches(Consumer<Supplier<Queue<FacetHit>>> guard) {
    var batch = new ArrayDeque<FacetHit>();
    return () -> {
      if (batch.isEmpty()) {
        guard.accept(() -> fill(batch));
      }
      return batch.poll();
    };
  }

  private Queue<FacetHit> fill(Queue<FacetHit> batch) {
    while (batch.size() < BATCH) {
      var hit = next();
      if (hit == null) {
        break;
      }
      batch.add(hit);
    }
    return batch;
  }
}
