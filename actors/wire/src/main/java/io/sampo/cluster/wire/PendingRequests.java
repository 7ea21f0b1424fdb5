package io.sampo.cluster.wire;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The requests of this peer that await a response, by correlation id. A response that comes after
 * its request has ended is ignored. Thread-safe.
 */
final class PendingRequests {
  /** Responses up to this size are processed on the event loop. */
  private static final int MAX_INLINE_BYTES = 64 << 10;

  private final Map<Long, CompletableFuture<ByteBuffer>> responses = new ConcurrentHashMap<>();

  /**
   * Registers a request that fails after {@code limit}. The caller removes it when it has ended.
   */
  CompletableFuture<ByteBuffer> add(long number, Duration limit) {
    var response = new CompletableFuture<ByteBuffer>();
    responses.put(number, response);
    CoarseTimeoutScheduler.limit(response, limit);
    return response;
  }

  void remove(long number) {
    responses.remove(number);
  }

  /**
   * Completes a request with its response. This runs on the calling event loop if the response is
   * small or was read into the requester's buffer, because a thread handoff would cost more.
   */
  void complete(long number, ByteBuffer body) {
    var response = responses.get(number);
    if (response == null) {
      return;
    }
    if (body.remaining() <= MAX_INLINE_BYTES || body.isDirect()) {
      response.complete(body);
    } else {
      response.completeAsync(() -> body);
    }
  }

  void fail(long number, PeerRequestException error) {
    var response = responses.get(number);
    if (response != null) {
      response.completeExceptionally(error);
    }
  }
}
