package io.sampo.cluster.socket;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Tells whether a connection is in use, so that a full port can close one that is not. Thread-safe.
 */
public final class OpenConnection {
  private final AtomicInteger requests = new AtomicInteger();
  private final CompletableFuture<Void> evicted = new CompletableFuture<>();
  private volatile long usedNanos = System.nanoTime();

  OpenConnection() {}

  /** Protects the connection from eviction until {@code request} completes, and returns that. */
  public <T> CompletionStage<T> keepFor(CompletionStage<T> request) {
    requests.incrementAndGet();
    return request.whenComplete((_, _) -> {
      noteUse();
      requests.decrementAndGet();
    });
  }

  void noteUse() {
    usedNanos = System.nanoTime();
  }

  /** Returns for how long the connection has had neither traffic nor a running request. */
  long idleNanos(long nowNanos) {
    return requests.get() > 0 ? 0 : nowNanos - usedNanos;
  }

  void evict() {
    evicted.complete(null);
  }

  CompletionStage<Void> whenEvicted() {
    return evicted;
  }
}
