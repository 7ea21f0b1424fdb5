package io.sampo.cluster.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.cluster.wire.ServiceRegistry.Responses;
import io.sampo.runtime.Futures;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Dispatches incoming messages to services and responses to callers, on the event loops. */
record InboundDispatcher(
    ServiceRegistry services, PendingRequests pending, IdentityCheck identity) {

  /**
   * Takes a complete incoming message. Its final {@code frame} supplies the header, and {@code
   * body} is the reassembled content.
   */
  void received(
      Frame frame, ByteBuffer body, PeerAddress sender, boolean isMember, ConnectionHandler from) {
    switch (frame.kind()) {
      case MESSAGE -> respond(frame, body, sender, isMember);
      case QUESTION ->
          respond(frame, body, sender, isMember)
              .ifPresent(steps -> {
                replyTo(from, frame, frame.number(), steps.first());
                steps.last().ifPresent(last -> replyTo(from, frame, frame.number() + 1, last));
              });
      case ANSWER -> pending.complete(frame.number(), body);
      case FAILURE ->
          pending.fail(
              frame.number(), new PeerRequestException(new String(Frame.array(body), UTF_8)));
      case GREETING, PROBE, ECHO, PROOF, HELLO -> {}
    }
  }

  private Optional<Responses> respond(
      Frame frame, ByteBuffer body, PeerAddress sender, boolean isMember) {
    var service = PeerRpcService.of(frame.service());
    if (isMember || service.filter(PeerRpcService::isOpenToStrangers).isPresent()) {
      return service.map(known -> services.respond(known, Frame.array(body)));
    }
    identity.warn(
        "Ignored messages from %s, which has not shown that it is a member of this cluster"
            .formatted(sender));
    var refusal = new IllegalStateException("the caller is not a member of this peer's cluster");
    return Optional.of(Responses.once(CompletableFuture.failedFuture(refusal)));
  }

  private static void replyTo(
      ConnectionHandler asker, Frame request, long number, CompletionStage<ByteBuffer> stage) {
    stage.whenComplete((response, failure) -> {
      boolean good = failure == null && response.remaining() <= PeerNetwork.MAX_MESSAGE_BYTES;
      var body =
          good
              ? response
              : UTF_8.encode(failure == null ? "the response is too large" : reason(failure));
      var lane =
          PeerRpcService.of(request.service())
              .map(PeerRpcService::lane)
              .orElse(PeerRpcService.Lane.SMALL);
      asker.send(
          Frame.parts(
              good ? Frame.Kind.ANSWER : Frame.Kind.FAILURE,
              request.service(),
              lane,
              number,
              body));
    });
  }

  /** Returns the text that a requester gets for a failure of the service. */
  static String reason(Throwable failure) {
    return String.valueOf(Futures.cause(failure).getMessage());
  }
}
