package io.sampo.cluster.wire;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Delays requests that arrive during startup until their service is registered. The number and
 * total size of waiting requests are bounded. Thread-safe.
 */
final class StartupRequestQueue {
  private final int maxRequests;
  private final long maxBytes;
  private final Map<PeerRpcService, CompletableFuture<Void>> registered = new ConcurrentHashMap<>();
  private int requests;
  private long bytes;

  StartupRequestQueue(int maxRequests, long maxBytes) {
    this.maxRequests = maxRequests;
    this.maxBytes = maxBytes;
  }

  /** Marks a service as registered, and resumes its waiting requests on another thread. */
  void begin(PeerRpcService service) {
    of(service).completeAsync(() -> null, Thread::startVirtualThread);
  }

  /**
   * Waits until a service is registered.
   *
   * @param size the request's size in bytes
   * @return a stage that fails at once with an {@code IllegalStateException} if too many requests
   *     wait
   */
  CompletionStage<Void> await(PeerRpcService service, int size) {
    if (!room(size)) {
      return CompletableFuture.failedFuture(ServiceRegistry.notServed(service));
    }
    return of(service).whenComplete((_, _) -> left(size));
  }

  private CompletableFuture<Void> of(PeerRpcService service) {
    return registered.computeIfAbsent(service, _ -> new CompletableFuture<>());
  }

  private synchronized boolean room(int size) {
    if (requests == maxRequests || bytes + size > maxBytes) {
      return false;
    }
    requests++;
    bytes += size;
    return true;
  }

  private synchronized void left(int size) {
    requests--;
    bytes -= size;
  }
}
