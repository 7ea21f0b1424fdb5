package io.sampo.cluster.wire;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** Who answers for each {@link Service} of this peer, as soon as somebody does. Any thread. */
final class Services {
  /** Questions that wait until this peer has started; as large as one message together. */
  private static final int MOST_EARLY = 256;

  private final Map<Service, Server> servers = new ConcurrentHashMap<>();
  private final EarlyQuestions early = new EarlyQuestions(MOST_EARLY, PeerNetwork.LARGEST_BYTES);

  /** Whoever answers for a service. */
  @FunctionalInterface
  interface Server {
    Answers serve(PeerAddress from, byte[] body);
  }

  /** What a service has to say to a question. */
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

  /** What there is to say to a question or message; empty if it is for no service. */
  Optional<Answers> answer(Optional<Service> asked, PeerAddress from, byte[] body) {
    return asked.map(
        service -> {
          var known = servers.get(service);
          return known == null ? notYet(service, from, body) : answer(known, from, body);
        });
  }

  /**
   * Whoever asks a peer that is starting for its status asks again; of a replica it would think
   * that it has failed, so it has to wait.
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

  /** A service that throws has a bug, or was told what makes no sense; others go on. */
  private static Answers answer(Server service, PeerAddress from, byte[] body) {
    try {
      return service.serve(from, body);
    } catch (RuntimeException e) {
      return Answers.once(CompletableFuture.failedFuture(e));
    }
  }
}
