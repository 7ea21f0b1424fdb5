package io.sampo.cluster.wire;

import io.sampo.cluster.wire.ConnectionHandler.Target;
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
  private final Function<Target, OutboundPeerConnection> factory;
  private final Map<Target, Shared> connections = new ConcurrentHashMap<>();

  private record Shared(OutboundPeerConnection connection, int requests) {}

  AddressConnections(Function<Target, OutboundPeerConnection> factory) {
    this.factory = factory;
  }

  /** Returns the connection for one request, which must {@link #release} it. */
  OutboundPeerConnection acquire(Target target) {
    return connections
        .compute(
            target,
            (_, shared) ->
                shared == null
                    ? new Shared(factory.apply(target), 1)
                    : new Shared(shared.connection(), shared.requests() + 1))
        .connection();
  }

  /** Closes the connection, unless another request uses it. */
  void release(Target target, OutboundPeerConnection connection) {
    if (connections.computeIfPresent(target, (_, shared) -> withoutOneRequest(shared)) == null) {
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
