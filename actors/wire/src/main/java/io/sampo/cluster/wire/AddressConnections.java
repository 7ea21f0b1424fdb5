package io.sampo.cluster.wire;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The connections to plain addresses, whose peer need not be a member. Thread-safe.
 *
 * <p>A connection lasts only while requests use it, so that a retry resolves the name again.
 * Overlapping requests share it, because a handshake for each would slow down a peer that already
 * responds late.
 */
final class AddressConnections implements AutoCloseable {
  private final Function<PeerAddress, OutboundPeerConnection> factory;
  private final Map<PeerAddress, Shared> connections = new ConcurrentHashMap<>();

  private record Shared(OutboundPeerConnection connection, int requests) {}

  AddressConnections(Function<PeerAddress, OutboundPeerConnection> factory) {
    this.factory = factory;
  }

  /** Returns the connection for one request, which must {@link #release} it. */
  OutboundPeerConnection acquire(PeerAddress address) {
    return connections
        .compute(
            address,
            (_, shared) ->
                shared == null
                    ? new Shared(factory.apply(address), 1)
                    : new Shared(shared.connection(), shared.requests() + 1))
        .connection();
  }

  /** Closes the connection, unless another request uses it. */
  void release(PeerAddress address, OutboundPeerConnection connection) {
    if (connections.computeIfPresent(address, (_, shared) -> withoutOneRequest(shared)) == null) {
      connection.close();
    }
  }

  private static @Nullable Shared withoutOneRequest(Shared shared) {
    return shared.requests() == 1 ? null : new Shared(shared.connection(), shared.requests() - 1);
  }

  @Override
  public void close() {
    connections.values().forEach(shared -> shared.connection().close());
  }
}
