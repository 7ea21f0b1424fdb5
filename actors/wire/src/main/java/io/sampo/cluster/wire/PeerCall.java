package io.sampo.cluster.wire;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import org.jspecify.annotations.Nullable;

/**
 * A kind of request between peers, with its response. A feature declares it as a constant, and
 * sends and serves it through a {@link PeerClient}.
 *
 * @param name tells the call from the others of its service; null if it is the only one
 * @param sinceProtocol the first of the {@link PeerProtocolVersions} that serves it
 */
public record PeerCall<Q, R>(
    PeerRpcService service,
    @Nullable String name,
    PeerCodec<Q> request,
    PeerCodec<R> response,
    int sinceProtocol) {

  /** Declares the only call of a service. */
  public static <Q, R> PeerCall<Q, R> of(
      PeerRpcService service, PeerCodec<Q> request, PeerCodec<R> response) {
    return new PeerCall<>(service, null, request, response, PeerProtocolVersions.MIN_SUPPORTED);
  }

  /** Declares the only call of a service, whose messages are JSON. */
  public static <Q, R> PeerCall<Q, R> json(
      PeerRpcService service, Class<Q> request, Class<R> response) {
    return of(service, PeerCodec.json(request), PeerCodec.json(response));
  }

  /**
   * Declares one of several calls of a service. A failure of its handler reaches the caller as a
   * {@link RejectedException}.
   *
   * @param mapper binds both classes and {@link Rejection}, and skips unknown fields
   */
  public static <Q, R> PeerCall<Q, R> named(
      PeerRpcService service,
      String name,
      ObjectMapper mapper,
      Class<Q> request,
      Class<R> response) {
    return new PeerCall<>(
        service,
        name,
        new JsonMessages.NamedRequest<>(name, mapper, request),
        new JsonMessages.ResultOrError<>(mapper, response),
        PeerProtocolVersions.MIN_SUPPORTED);
  }

  /** Returns the call as one that peers below this protocol version do not know. */
  public PeerCall<Q, R> since(int protocol) {
    return new PeerCall<>(service, name, request, response, protocol);
  }
}
