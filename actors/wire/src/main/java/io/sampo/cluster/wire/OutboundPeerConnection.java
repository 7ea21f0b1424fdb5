package io.sampo.cluster.wire;

import io.netty.channel.Channel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The outgoing connection to one peer for one class of traffic. It connects on demand and
 * reconnects after a failure. Pending requests fail as soon as the connection closes. Thread-safe.
 */
final class OutboundPeerConnection {
  /** The backoff after a refused connection. */
  private static final Duration RECONNECT_BACKOFF = Duration.ofMillis(100);

  /**
   * A connection that closes within this time counts as a failed connection attempt. TLS or a proxy
   * may have rejected it.
   */
  private static final Duration MIN_CONNECTION_LIFETIME = Duration.ofSeconds(1);

  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);

  /** A connection that was used this recently gives the other end no reason to ask for life. */
  private static final Duration RECENT_USE = Duration.ofSeconds(1);

  private static final String QUEUE_FULL = "the send queue is full";

  private final KnownMember member;
  private final PeerSocketManager sockets;
  private final ConnectionHandler.Dependencies handlers;
  private final LongSupplier nanoTime;
  private final PendingRequests pending;
  private @Nullable Connection current;
  private long usedNanos;
  private long rejectedNanos;
  private boolean rejected;
  private boolean closed;
  private volatile String lastError = "its address is unknown";

  /**
   * Creates the object; the connection is opened on first use.
   *
   * @param member gives the addresses, and is told what the attempts show
   */
  OutboundPeerConnection(
      KnownMember member,
      PeerSocketManager sockets,
      ConnectionHandler.Dependencies handlers,
      LongSupplier nanoTime) {
    this.member = member;
    this.sockets = sockets;
    this.handlers = handlers;
    this.nanoTime = nanoTime;
    this.pending = handlers.dispatcher().pending();
  }

  /** One connection, from the attempt to connect until it closes. */
  private static final class Connection {
    private final Set<Long> awaited = ConcurrentHashMap.newKeySet();
    private final List<Frame> early = new ArrayList<>();
    private final PeerAddress to;
    private final long startNanos;
    private long earlyBytes;
    private @Nullable ConnectionHandler handler;

    Connection(PeerAddress to, long startNanos) {
      this.to = to;
      this.startNanos = startNanos;
    }

    /** Buffers frames until the peer's name is resolved; returns false if the buffer is full. */
    boolean keep(List<Frame> frames, long maxBytes) {
      earlyBytes += frames.stream().mapToLong(Frame::bytes).sum();
      return earlyBytes <= maxBytes && early.addAll(frames);
    }
  }

  /** Sends frames in order; {@code responses} are the correlation ids of expected responses. */
  void send(List<Frame> frames, List<Long> responses) {
    var error = accept(frames, responses);
    if (error != null) {
      responses.forEach(number -> pending.fail(number, PeerRequestException.notSent(error)));
    }
  }

  /** Queues frames, or returns why it cannot. */
  private @Nullable String accept(List<Frame> frames, List<Long> responses) {
    ConnectionHandler handler;
    synchronized (this) {
      var connection = current == null ? connect() : current;
      if (connection == null) {
        return lastError;
      }
      usedNanos = nanoTime.getAsLong();
      connection.awaited.addAll(responses);
      handler = connection.handler;
      if (handler == null) {
        return connection.keep(frames, handlers.maxBytes()) ? null : QUEUE_FULL;
      }
    }
    // Outside the lock, because this may write to the socket.
    return handler.send(frames) ? null : QUEUE_FULL;
  }

  /** Gives up an attempt to connect to any other address, and ends the backoff. */
  void redirect(PeerAddress to) {
    Connection stale;
    synchronized (this) {
      rejected = false;
      stale = current;
      if (stale == null
          || stale.to.equals(to)
          || (stale.handler != null && stale.handler.wasOpened())) {
        return;
      }
      current = null;
    }
    abandon(stale);
  }

  /** Ends a connection that is no longer the current one, and so cannot get a handler any more. */
  private void abandon(Connection connection) {
    if (connection.handler == null) {
      ended(
          connection,
          new ConnectError(
              ConnectError.Kind.CLOSED, connection.to + ": the attempt to connect was given up"));
    } else {
      connection.handler.close();
    }
  }

  /** Closes a connection that is unused and awaits no response. The next message reconnects. */
  synchronized void disconnectIfIdle() {
    var connection = current;
    if (connection != null
        && connection.handler != null
        && connection.awaited.isEmpty()
        && nanoTime.getAsLong() - usedNanos > IDLE_TIMEOUT.toNanos()) {
      current = null;
      connection.handler.close();
    }
  }

  /** Stops tracking the response with this correlation id, which has arrived or timed out. */
  synchronized void forget(long number) {
    if (current != null) {
      current.awaited.remove(number);
    }
  }

  private @Nullable Connection connect() {
    long now = nanoTime.getAsLong();
    if (closed || (rejected && now - rejectedNanos < RECONNECT_BACKOFF.toNanos())) {
      return null;
    }
    var to = member.address().orElse(null);
    if (to == null) {
      return null;
    }
    var connection = new Connection(to, now);
    current = connection;
    // The lookup of the name may block.
    Thread.startVirtualThread(() ->
        sockets.connect(
            to, channel -> started(connection, channel), error -> ended(connection, error)));
    return connection;
  }

  private synchronized ConnectionHandler started(Connection connection, Channel channel) {
    var target =
        new ConnectionHandler.Target(member.id(), connection.to, new PortCheck(connection.to));
    var handler = new ConnectionHandler(handlers, channel, target);
    if (current != connection) {
      channel.eventLoop().execute(handler::close); // it was abandoned during the name's lookup
      return handler;
    }
    connection.handler = handler;
    if (!connection.early.isEmpty()) {
      handler.send(List.copyOf(connection.early));
      connection.early.clear();
    }
    return handler;
  }

  /**
   * Tries the peer's port when frames seem not to arrive there. A firewall that starts to drop
   * packets would otherwise show only after the keep-alive requests have closed the connection.
   */
  private final class PortCheck implements ConnectionHandler.Observer {
    private final PeerAddress address;

    PortCheck(PeerAddress address) {
      this.address = address;
    }

    @Override
    public void onDoubt(boolean isSilent) {
      long startNanos = nanoTime.getAsLong();
      if (isSilent || isInUse(startNanos)) {
        Thread.startVirtualThread(() ->
            sockets
                .tryPort(address)
                .ifPresent(error -> member.onFailure(attempt(address, error, startNanos))));
      }
    }

    @Override
    public void onResponse() {
      member.onReached(nanoTime.getAsLong());
    }

    /** Behind a proxy the port stays open, and the next attempt would take as long to fail. */
    @Override
    public void onSilenced() {
      var error = new ConnectError(ConnectError.Kind.CLOSED, address + ": no response");
      long sinceNanos = nanoTime.getAsLong() - PeerSocketManager.SILENCE.toNanos();
      member.onFailure(attempt(address, error, sinceNanos));
    }
  }

  private synchronized boolean isInUse(long nowNanos) {
    return nowNanos - usedNanos < RECENT_USE.toNanos();
  }

  private ConnectFailure attempt(PeerAddress address, ConnectError error, long startNanos) {
    return new ConnectFailure(address, error, 1, startNanos, nanoTime.getAsLong());
  }

  private void ended(Connection connection, ConnectError socketError) {
    boolean opened;
    String message;
    synchronized (this) {
      var handler = connection.handler;
      var error = Objects.requireNonNullElse(handler == null ? null : handler.error(), socketError);
      opened = handler != null && handler.wasOpened();
      message = error.reason();
      if (current == connection) {
        if (!opened) {
          member.onFailure(attempt(connection.to, error, connection.startNanos));
        }
        current = null;
        lastError = message;
        rejectedNanos = nanoTime.getAsLong();
        rejected = rejectedNanos - connection.startNanos < MIN_CONNECTION_LIFETIME.toNanos();
      }
      if (!opened) {
        member.skip(connection.to);
      }
    }
    for (long number : connection.awaited) {
      pending.fail(
          number,
          opened ? new PeerRequestException(message) : PeerRequestException.notSent(message));
    }
  }

  /** Closes the connection for good. */
  void close() {
    Connection last;
    synchronized (this) {
      closed = true;
      lastError = "this peer is stopping";
      last = current;
      current = null;
    }
    if (last != null) {
      abandon(last);
    }
  }
}
