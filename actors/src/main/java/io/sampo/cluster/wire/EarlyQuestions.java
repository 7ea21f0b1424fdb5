package io.sampo.cluster.wire;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Delays requests that arrive during startup until their service is registered. The number and
 * total size of waiting requests are bounded. Thread-safe.
 */
final class EarlyQuestions {
  private final int mostQuestions;
  private final long mostBytes;
  private final Map<Service, CompletableFuture<Void>> begun = new ConcurrentHashMap<>();
  private int questions;
  private long bytes;

  EarlyQuestions(int mostQuestions, long mostBytes) {
    this.mostQuestions = mostQuestions;
    this.mostBytes = mostBytes;
  }

  /** Marks a service as registered, and resumes its waiting requests on another thread. */
  void begin(Service service) {
    of(service).completeAsync(() -> null, Thread::startVirtualThread);
  }

  /**
   * Waits until a service is registered.
   *
   * @param size the request's size in bytes
   * @return a stage that fails at once with an {@code IllegalStateException} if too many requests
   *     wait
   */
  CompletionStage<Void> await(Service service, int size) {
    if (!room(size)) {
      return CompletableFuture.failedFuture(
          new IllegalStateException(service + " is not served yet"));
    }
    return of(service).whenComplete((_, _) -> left(size));
  }

  private CompletableFuture<Void> of(Service service) {
    return begun.computeIfAbsent(service, _ -> new CompletableFuture<>());
  }

  private synchronized boolean room(int size) {
    if (questions == mostQuestions || bytes + size > mostBytes) {
      return false;
    }
    questions++;
    bytes += size;
    return true;
  }

  private synchronized void left(int size) {
    questions--;
    bytes -= size;
  }
}
