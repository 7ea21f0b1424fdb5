package io.sampo.cluster.wire;

import io.netty.channel.Channel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;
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

  /**
   * The dependencies that all outgoing peer connections share.
   *
   * @param maxBytes the size limit of the send queue
   * @param connects runs connection attempts, which may block on DNS
   */
  record Dependencies(
      PeerSocketManager sockets,
      long maxBytes,
      Function<Channel, ConnectionHandler> begin,
      Executor connects,
      LongSupplier nanoTime) {}

  private final PeerAddress to;
  private final Dependencies dependencies;
  private final BiConsumer<Long, PeerRequestException> lost;
  private @Nullable Connection current;
  private long usedNanos;
  private long rejectedNanos;
  private boolean rejected;
  private boolean closed;

  /**
   * Creates the object; the connection is opened on first use.
   *
   * @param lost called with the correlation id and the error for each request that fails because of
   *     the connection
   */
  OutboundPeerConnection(
      PeerAddress to, Dependencies dependencies, BiConsumer<Long, PeerRequestException> lost) {
    this.to = to;
    this.dependencies = dependencies;
    this.lost = lost;
  }

  /** One connection, from the attempt to connect until it closes. */
  private static final class Connection {
    private final Set<Long> awaited = ConcurrentHashMap.newKeySet();
    private final List<Frame> early = new ArrayList<>();
    private final long startNanos;
    private long earlyBytes;
    private @Nullable ConnectionHandler handler;

    Connection(long startNanos) {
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
    if (!accept(frames, responses)) {
      responses.forEach(
          number -> lost.accept(number, PeerRequestException.notSent(to + " cannot be reached")));
    }
  }

  private boolean accept(List<Frame> frames, List<Long> responses) {
    ConnectionHandler handler;
    synchronized (this) {
      var connection = current == null ? connect() : current;
      if (connection == null) {
        return false;
      }
      usedNanos = dependencies.nanoTime().getAsLong();
      connection.awaited.addAll(responses);
      handler = connection.handler;
      if (handler == null) {
        return connection.keep(frames, dependencies.maxBytes());
      }
    }
    return handler.send(frames); // outside the lock, because this may write to the socket
  }

  /** Closes a connection that is unused and awaits no response. The next message reconnects. */
  synchronized void disconnectIfIdle() {
    var connection = current;
    if (connection != null
        && connection.handler != null
        && connection.awaited.isEmpty()
        && dependencies.nanoTime().getAsLong() - usedNanos > IDLE_TIMEOUT.toNanos()) {
      current = null;
      connection.handler.close();
    }
  }

  /** Stops tracking the response with this correlation id, which has arrived or timed out. */
  void forget(long number) {
    var now = connection();
    if (now != null) {
      now.awaited.remove(number);
    }
  }

  private synchronized @Nullable Connection connection() {
    return current;
  }

  private @Nullable Connection connect() {
    long now = dependencies.nanoTime().getAsLong();
    if (closed || (rejected && now - rejectedNanos < RECONNECT_BACKOFF.toNanos())) {
      return null;
    }
    var connection = new Connection(now);
    current = connection;
    dependencies
        .connects()
        .execute(() ->
            dependencies
                .sockets()
                .connect(
                    to, channel -> started(connection, channel), why -> ended(connection, why)));
    return connection;
  }

  private synchronized ConnectionHandler started(Connection connection, Channel channel) {
    var handler = dependencies.begin().apply(channel);
    connection.handler = handler;
    if (!connection.early.isEmpty()) {
      handler.send(List.copyOf(connection.early));
      connection.early.clear();
    }
    return handler;
  }

  private void ended(Connection connection, String why) {
    boolean opened;
    synchronized (this) {
      opened = connection.handler != null && connection.handler.wasOpened();
      if (current == connection) {
        current = null;
      }
      rejectedNanos = dependencies.nanoTime().getAsLong();
      rejected = rejectedNanos - connection.startNanos < MIN_CONNECTION_LIFETIME.toNanos();
    }
    var message = to + ": " + why;
    for (long number : connection.awaited) {
      lost.accept(
          number,
          opened ? new PeerRequestException(message) : PeerRequestException.notSent(message));
    }
  }

  synchronized void close() {
    closed = true;
  }
}
