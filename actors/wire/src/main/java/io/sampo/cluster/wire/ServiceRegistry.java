package io.sampo.cluster.wire;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** The registry of this peer's handlers, one per {@link PeerRpcService}. Thread-safe. */
final class ServiceRegistry {
  /** The limit on requests that wait for this peer to finish starting. */
  private static final int MAX_STARTUP_REQUESTS = 256;

  private final Map<PeerRpcService, Server> servers = new ConcurrentHashMap<>();
  private final StartupRequestQueue early =
      new StartupRequestQueue(MAX_STARTUP_REQUESTS, PeerNetwork.MAX_MESSAGE_BYTES);

  @FunctionalInterface
  interface Server {
    Responses serve(PeerAddress from, byte[] body);
  }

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

  void serve(PeerRpcService service, Server server) {
    servers.put(service, server);
    early.begin(service);
  }

  /** Passes a request or message to its handler; returns empty for an unknown service. */
  Optional<Responses> respond(Optional<PeerRpcService> asked, PeerAddress from, byte[] body) {
    return asked.map(service -> {
      var known = servers.get(service);
      return known == null ? respondUnregistered(service, from, body) : respond(known, from, body);
    });
  }

  /**
   * Handles a request for a service that is not registered yet. Requests to replicas wait for the
   * registration, because an error would make the caller treat the replica as failed. Other
   * requests fail immediately, and their callers usually retry.
   */
  private Responses respondUnregistered(PeerRpcService asked, PeerAddress from, byte[] body) {
    if (!asked.isWatched()) {
      return Responses.once(CompletableFuture.failedFuture(notServed(asked)));
    }
    var responses =
        early
            .await(asked, body.length)
            .thenApply(_ -> respond(Objects.requireNonNull(servers.get(asked)), from, body));
    return new Responses(
        responses.thenCompose(Responses::first),
        asked.isTwoPhase()
            ? Optional.of(responses.thenCompose(all -> all.last().orElseThrow()))
            : Optional.empty());
  }

  static IllegalStateException notServed(PeerRpcService service) {
    return new IllegalStateException(service + " is not served yet");
  }

  /** Calls a handler. An exception becomes an error response, so the connection survives. */
  private static Responses respond(Server service, PeerAddress from, byte[] body) {
    try {
      return service.serve(from, body);
    } catch (RuntimeException e) {
      return Responses.once(CompletableFuture.failedFuture(e));
    }
  }
}
