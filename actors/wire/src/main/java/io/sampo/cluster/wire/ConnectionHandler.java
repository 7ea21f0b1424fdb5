package io.sampo.cluster.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.timeout.IdleStateEvent;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Netty handler for one end of a peer connection. It runs the handshake, reassembles incoming
 * messages and sends through a {@link ConnectionSendQueue}. It closes a connection that receives
 * nothing, because the network may have dropped it silently. Any thread may call {@link #send} and
 * {@link #close}; all else runs on the event loop.
 */
final class ConnectionHandler extends SimpleChannelInboundHandler<Frame> {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionHandler.class);

  /** The version of the frame layout. Peers with different layouts cannot connect. */
  private static final byte FRAME_VERSION = 2;

  /** The number of consecutive read timeouts that closes the connection. */
  private static final int MAX_READ_TIMEOUTS = 3;

  private static final int MAX_FRAME_BYTES = (4 << 20) + Frame.HEAD_BYTES;

  /** The frame size limit until the handshake and any authentication are complete. */
  private static final int MAX_HANDSHAKE_FRAME_BYTES = 1 << 10;

  private static final int MAX_HANDSHAKE_FRAMES = 4;
  private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(5);

  interface Listener {
    /** Reports that a frame has arrived from a trusted peer. */
    void recordActivity(PeerAddress peer);

    /** Reports the {@link PeerProtocolVersions} version that a peer has announced. */
    void onProtocol(PeerAddress peer, int protocol);

    /**
     * Delivers a complete incoming message. {@code last} is its final frame, which supplies the
     * header, and {@code body} is the reassembled content.
     */
    void received(Frame last, ByteBuffer body, PeerAddress sender, ConnectionHandler from);
  }

  private final Listener listener;
  private final Channel channel;
  private final Optional<PeerAddress> self;
  private final MessageAssembler assembly;
  private final ConnectionSendQueue outbox;
  private final PeerAuthenticationPolicy auth;
  private final Handshake handshake;
  private @Nullable PeerAddress peer;
  private int silences;
  private int untrustedFrames;

  /** The other peer's protocol version, from its first handshake frame. */
  private long protocol;

  private ConnectionHandler(
      Listener listener,
      PeerAuthenticationPolicy auth,
      Channel channel,
      Optional<PeerAddress> self,
      @Nullable PeerAddress peer,
      long maxBytes) {
    super(Frame.class);
    this.listener = listener;
    this.auth = auth;
    this.channel = channel;
    this.self = self;
    this.peer = peer;
    this.handshake = new Handshake(auth, self.isPresent());
    this.assembly = new MessageAssembler(maxBytes);
    this.outbox =
        new ConnectionSendQueue(
            channel, CallerThreadWriteSocketChannel.unencrypted(channel), maxBytes);
  }

  /**
   * Creates the handler of an outgoing connection, which starts the handshake.
   *
   * @param maxBytes the limit of the send queue, and also of incomplete incoming messages
   */
  static ConnectionHandler outgoing(
      Listener listener,
      PeerAuthenticationPolicy auth,
      Channel channel,
      PeerAddress self,
      PeerAddress peer,
      long maxBytes) {
    return new ConnectionHandler(listener, auth, channel, Optional.of(self), peer, maxBytes);
  }

  static ConnectionHandler incoming(
      Listener listener, PeerAuthenticationPolicy auth, Channel channel, long maxBytes) {
    return new ConnectionHandler(listener, auth, channel, Optional.empty(), null, maxBytes);
  }

  /**
   * Sends frames in order, once the connection is open. Thread-safe.
   *
   * @return false if the send queue is full; nothing is sent then
   */
  boolean send(List<Frame> frames) {
    return outbox.send(frames);
  }

  /** Returns true if the handshake has ever progressed far enough for messages to be sent. */
  boolean wasOpened() {
    return outbox.wasOpened();
  }

  void close() {
    channel.close();
  }

  /** Returns the current size limit for incoming frames. */
  int maxFrameBytes() {
    return isTrusted() ? MAX_FRAME_BYTES : MAX_HANDSHAKE_FRAME_BYTES;
  }

  private boolean isTrusted() {
    return peer != null && handshake.trustsOther();
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    if (self.isPresent()) {
      write(greeting(self.get()))
          .addListener(greeted -> {
            if (greeted.isSuccess() && handshake.maySend()) {
              outbox.open();
            }
          });
    } else {
      outbox.open();
      var timeout =
          context
              .executor()
              .schedule(
                  this::closeUnlessTrusted, HANDSHAKE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      channel.closeFuture().addListener(_ -> timeout.cancel(false));
    }
    context.fireChannelActive();
  }

  private void closeUnlessTrusted() {
    if (!isTrusted()) {
      close();
    }
  }

  private ChannelFuture write(Frame frame) {
    return channel
        .writeAndFlush(Unpooled.wrappedBuffer(frame.toBuffers()))
        .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
  }

  private static Frame greeting(PeerAddress self) {
    return new Frame(
        Frame.Kind.GREETING,
        FRAME_VERSION,
        PeerProtocolVersions.CURRENT,
        0,
        1,
        self.toString().getBytes(UTF_8));
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    outbox.shut();
    context.fireChannelInactive();
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, Frame frame) {
    silences = 0;
    var sender = peer == null ? greeted(frame) : peer;
    peer = sender;
    if (frame.kind() == Frame.Kind.GREETING || frame.kind() == Frame.Kind.ECHO) {
      protocol = frame.number();
    }
    if (protocol < PeerProtocolVersions.MIN_SUPPORTED && frame.kind() != Frame.Kind.PROBE) {
      rejectOutdated(sender);
      return;
    }
    if (handshake.trustsOther()) {
      listener.recordActivity(sender);
    } else if (handshake.isRejected() || ++untrustedFrames > MAX_HANDSHAKE_FRAMES) {
      closeSoon();
      return;
    }
    switch (frame.kind()) {
      case GREETING -> proceed(sender, Optional.of(handshake.challenge()));
      case ECHO -> proceed(sender, handshake.onEcho(frame.body(), sender));
      case PROOF -> proceed(sender, handshake.onProof(frame.body(), sender));
      case PROBE -> send(List.of(Frame.echo()));
      case MESSAGE, QUESTION, ANSWER, FAILURE -> onMessage(frame, sender);
    }
  }

  private void rejectOutdated(PeerAddress sender) {
    auth.warn(
        ("Peer %1$s runs a release older than %2$s and is rejected. Upgrade all peers to %2$s"
                + " first, or stop all peers and start them with this release")
            .formatted(sender, PeerProtocolVersions.MIN_SUPPORTED_RELEASE));
    close();
  }

  /**
   * Sends the response to a handshake frame, if there is one. Then starts sending queued messages
   * if the handshake has progressed far enough.
   */
  private void proceed(PeerAddress sender, Optional<Frame> response) {
    if (handshake.trustsOther()) {
      listener.onProtocol(sender, Math.toIntExact(protocol));
    }
    response.ifPresent(self.isPresent() ? this::write : frame -> send(List.of(frame)));
    if (handshake.isRejected()) {
      closeSoon();
    } else if (handshake.maySend()) {
      outbox.open();
    }
  }

  private void onMessage(Frame frame, PeerAddress sender) {
    if (handshake.trustsOther()) {
      assembly.add(frame).ifPresent(body -> listener.received(frame, body, sender, this));
    } else {
      handshake.onUntrustedMessage(sender);
      closeSoon();
    }
  }

  /**
   * Closes the connection after the last handshake frame has been written, so that the other peer
   * learns why it was rejected.
   */
  private void closeSoon() {
    channel.eventLoop().execute(this::close);
  }

  private static PeerAddress greeted(Frame frame) {
    if (frame.kind() != Frame.Kind.GREETING || frame.service() != FRAME_VERSION) {
      throw new IllegalArgumentException("the first frame is not a peer greeting");
    }
    return PeerAddress.of("http://" + new String(frame.body(), UTF_8));
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
    if (event instanceof IdleStateEvent) {
      if (++silences == MAX_READ_TIMEOUTS) {
        LOG.debug("Closing the connection with {}: no response to keep-alive requests", peer);
        close();
      } else {
        send(List.of(Frame.probe()));
      }
    }
    super.userEventTriggered(context, event);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.debug(
        "Closing the connection with {}: {}",
        peer == null ? "an unknown peer" : peer,
        cause.toString());
    close();
  }
}
