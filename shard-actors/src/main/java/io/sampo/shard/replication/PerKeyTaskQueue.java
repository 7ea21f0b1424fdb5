package io.sampo.shard.replication;

import io.sampo.runtime.Futures;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Runs asynchronous tasks with the same key sequentially, even if one fails. Thread-safe. */
public final class PerKeyTaskQueue<K> {
  private final Map<K, CompletableFuture<?>> last = new ConcurrentHashMap<>();

  /** Starts the task after all earlier tasks with the same key have finished. */
  public <T> CompletionStage<T> take(K kind, Supplier<CompletionStage<T>> work) {
    var mine = new CompletableFuture<T>();
    var before = last.put(kind, mine);
    var turn = before == null ? CompletableFuture.completedFuture(null) : before;
    turn.handle((_, _) -> null)
        .thenCompose(_ -> work.get())
        .whenComplete((result, failure) -> {
          last.remove(kind, mine);
          Futures.complete(mine, result, failure);
        });
    return mine;
  }

  int size() {
    return last.size();
  }
}
