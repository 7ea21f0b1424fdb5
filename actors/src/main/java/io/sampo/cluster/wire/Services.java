package io.sampo.cluster.wire;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** The registry of this peer's handlers, one per {@link Service}. Thread-safe. */
final class Services {
  /** The limit on requests that wait for this peer to finish starting. */
  private static final int MOST_EARLY = 256;

  private final Map<Service, Server> servers = new ConcurrentHashMap<>();
  private final EarlyQuestions early = new EarlyQuestions(MOST_EARLY, PeerNetwork.LARGEST_BYTES);

  /** The handler of one service. */
  @FunctionalInterface
  interface Server {
    Answers serve(PeerAddress from, byte[] body);
  }

  /** The response to a request, and the second response if the service sends two. */
  record Answers(CompletionStage<ByteBuffer> first, Optional<CompletionStage<ByteBuffer>> last) {
    static Answers once(CompletionStage<byte[]> only) {
      return new Answers(only.thenApply(ByteBuffer::wrap), Optional.empty());
    }

    static Answers twice(Steps steps) {
      return new Answers(
          steps.first().thenApply(ByteBuffer::wrap),
          Optional.of(steps.last().thenApply(ByteBuffer::wrap)));
    }
  }

  void serve(Service service, Server server) {
    servers.put(service, server);
    early.begin(service);
  }

  /** Passes a request or message to its handler; returns empty for an unknown service. */
  Optional<Answers> answer(Optional<Service> asked, PeerAddress from, byte[] body) {
    return asked.map(
        service -> {
          var known = servers.get(service);
          return known == null ? notYet(service, from, body) : answer(known, from, body);
        });
  }

  /**
   * Handles a request for a service that is not registered yet. Most callers retry, so they get an
   * error. Requests for replicas wait, because an error would make the caller treat the replica as
   * failed.
   */
  private Answers notYet(Service asked, PeerAddress from, byte[] body) {
    if (!asked.isWatched()) {
      return Answers.once(
          CompletableFuture.failedFuture(new IllegalStateException(asked + " is not served yet")));
    }
    var answers =
        early
            .await(asked, body.length)
            .thenApply(_ -> answer(Objects.requireNonNull(servers.get(asked)), from, body));
    return new Answers(
        answers.thenCompose(Answers::first),
        asked.isInSteps()
            ? Optional.of(answers.thenCompose(all -> all.last().orElseThrow()))
            : Optional.empty());
  }

  /**
   * Calls a handler, and turns an exception into an error response so that the connection survives.
   */
  private static Answers answer(Server service, PeerAddress from, byte[] body) {
    try {
      return service.serve(from, body);
    } catch (RuntimeException e) {
      return Answers.once(CompletableFuture.failedFuture(e));
    }
  }
}
