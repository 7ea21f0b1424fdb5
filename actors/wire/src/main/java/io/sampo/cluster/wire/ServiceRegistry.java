package io.sampo.cluster.wire;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** The registry of this peer's handlers, one per {@link PeerRpcService}. Thread-safe. */
final class ServiceRegistry {
  /** The limit on requests that wait for this peer to finish starting. */
  private static final int MAX_STARTUP_REQUESTS = 256;

  private final Map<PeerRpcService, Function<byte[], Responses>> servers =
      new ConcurrentHashMap<>();
  private final StartupRequestQueue early =
      new StartupRequestQueue(MAX_STARTUP_REQUESTS, PeerNetwork.MAX_MESSAGE_BYTES);

  /** The response to a request, and the second response if the service sends two. */
  record Responses(CompletionStage<ByteBuffer> first, Optional<CompletionStage<ByteBuffer>> last) {
    static Responses once(CompletionStage<byte[]> only) {
      return new Responses(only.thenApply(ByteBuffer::wrap), Optional.empty());
    }

    static Responses twice(InterimAndFinalResponse steps) {
      return new Responses(
          steps.first().thenApply(ByteBuffer::wrap),
          Optional.of(steps.last().thenApply(ByteBuffer::wrap)));
    }
  }

  void serve(PeerRpcService service, Function<byte[], Responses> server) {
    servers.put(service, server);
    early.begin(service);
  }

  /**
   * Passes a request or message to its handler. An exception becomes an error response, so the
   * connection survives.
   */
  Responses respond(PeerRpcService service, byte[] body) {
    var server = servers.get(service);
    try {
      return server == null ? respondUnregistered(service, body) : server.apply(body);
    } catch (RuntimeException e) {
      return Responses.once(CompletableFuture.failedFuture(e));
    }
  }

  /**
   * Handles a request for a service that is not registered yet. Requests to replicas wait for the
   * registration, because an error would make the caller treat the replica as failed. Other
   * requests fail immediately, and their callers usually retry.
   */
  private Responses respondUnregistered(PeerRpcService asked, byte[] body) {
    if (!asked.isWatched()) {
      throw notServed(asked);
    }
    var responses = early.await(asked, body.length).thenApply(_ -> respond(asked, body));
    return new Responses(
        responses.thenCompose(Responses::first),
        asked.isTwoPhase()
            ? Optional.of(responses.thenCompose(all -> all.last().orElseThrow()))
            : Optional.empty());
  }

  static IllegalStateException notServed(PeerRpcService service) {
    return new IllegalStateException(service + " is not served yet");
  }
}
