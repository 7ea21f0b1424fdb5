package io.sampo.cluster.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.timeout.IdleStateEvent;
import io.sampo.storage.io.CpuQuota;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Netty handler for one end of a peer connection. It runs the {@link Handshake} and the {@link
 * IdentityCheck}, reassembles incoming messages and sends through a {@link ConnectionSendQueue}. It
 * closes a connection that receives nothing, because the network may have dropped it silently. Any
 * thread may call {@link #send} and {@link #close}; all else runs on the event loop.
 */
final class ConnectionHandler extends SimpleChannelInboundHandler<Frame>
    implements KnownMember.Connection {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionHandler.class);

  /** The version of the frame layout. Peers with different layouts cannot connect. */
  private static final byte FRAME_VERSION = 2;

  /** The number of consecutive read timeouts that closes the connection. */
  private static final int MAX_READ_TIMEOUTS = 3;

  private static final int MAX_FRAME_BYTES = (4 << 20) + Frame.HEAD_BYTES;

  /** The frame size limit until the handshake and any authentication are complete. */
  private static final int MAX_HANDSHAKE_FRAME_BYTES = 1 << 10;

  private static final int MAX_HANDSHAKE_FRAMES = 4;
  private static final Duration HANDSHAKE_TIMEOUT = CpuQuota.OWN.stretch(Duration.ofSeconds(5));

  /**
   * The dependencies that all connections share.
   *
   * @param maxBytes the limit of the send queue, and also of incomplete incoming messages
   */
  record Dependencies(
      InboundDispatcher dispatcher,
      PeerAuthenticationPolicy auth,
      IdentityCheck identity,
      long maxBytes) {}

  /**
   * Whom an outgoing connection is meant to reach.
   *
   * @param member {@link Hello#NOBODY} for any process at the address
   */
  record Target(long member, PeerAddress address, Observer observer) {}

  /** Is told whether an open outgoing connection still gets through. */
  interface Observer {
    /** Reports that the other end has been silent for long, or has received nothing. */
    void onDoubt(boolean isSilent);

    /** Reports the first response after a doubt. */
    void onResponse();

    /**
     * Reports that the connection is about to close, because no keep-alive request was answered.
     */
    void onSilenced();
  }

  private final InboundDispatcher dispatcher;
  private final Channel channel;
  private final @Nullable Target target;
  private final MessageAssembler assembly;
  private final ConnectionSendQueue outbox;
  private final PeerAuthenticationPolicy auth;
  private final IdentityCheck identity;
  private final Handshake handshake;
  private @Nullable PeerAddress peer;
  private int silences;
  private int untrustedFrames;
  private boolean introduced;

  /** What the other end counts as; {@code null} until the identity check has passed. */
  private @Nullable Standing standing;

  private volatile @Nullable ConnectError error;
  private boolean isDoubted;
  private boolean wasActive;

  /** The other peer's protocol version, from its first handshake frame. */
  private long protocol;

  /**
   * Creates the handler of a connection.
   *
   * @param target {@code null} for an incoming connection
   */
  ConnectionHandler(Dependencies dependencies, Channel channel, @Nullable Target target) {
    super(Frame.class);
    this.dispatcher = dependencies.dispatcher();
    this.auth = dependencies.auth();
    this.identity = dependencies.identity();
    this.channel = channel;
    this.target = target;
    this.peer = target == null ? null : target.address();
    this.handshake =
        new Handshake(
            auth,
            target != null,
            at -> (target != null && target.member() != Hello.NOBODY) || identity.failsToReach(at));
    this.assembly = new MessageAssembler(dependencies.maxBytes());
    this.outbox =
        new ConnectionSendQueue(
            channel, CallerThreadWriteSocketChannel.unencrypted(channel), dependencies.maxBytes());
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

  /** Returns why this outgoing connection has failed before it was open, if that is known. */
  @Nullable ConnectError error() {
    return error;
  }

  /** Keeps the first error of an attempt to connect, because later ones only follow from it. */
  private void explain(Function<PeerAddress, ConnectError> explanation) {
    var known = error;
    if (target != null
        && wasActive
        && !wasOpened()
        && (known == null || !known.kind().isSpecific())) {
      error = explanation.apply(target.address());
    }
  }

  private void doubt(boolean isSilent) {
    if (target != null && wasOpened()) {
      isDoubted = true;
      target.observer().onDoubt(isSilent);
    }
  }

  /** A keep-alive request shows that frames do not arrive, and any other frame that they do. */
  private void observe(Frame frame) {
    if (frame.kind() == Frame.Kind.PROBE) {
      doubt(false);
    } else if (isDoubted && target != null) {
      isDoubted = false;
      target.observer().onResponse();
    }
  }

  @Override
  public void ping() {
    send(List.of(Frame.probe()));
  }

  @Override
  public void close() {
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
    wasActive = true;
    if (target != null) {
      write(greeting(identity.own().address()));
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

  private void write(Frame frame) {
    channel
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
    if (standing != null) {
      standing.onClosed();
    }
    context.fireChannelInactive();
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, Frame frame) {
    silences = 0;
    observe(frame);
    var sender = peer == null ? greeted(frame) : peer;
    peer = sender;
    if (frame.kind() == Frame.Kind.GREETING || frame.kind() == Frame.Kind.ECHO) {
      protocol = frame.number();
    }
    if (protocol < PeerProtocolVersions.MIN_SUPPORTED && frame.kind() != Frame.Kind.PROBE) {
      rejectOutdated(sender);
      return;
    }
    if (!handshake.trustsOther()
        && (handshake.isRejected() || ++untrustedFrames > MAX_HANDSHAKE_FRAMES)) {
      closeSoon();
      return;
    }
    boolean isMember = recordFrame();
    switch (frame.kind()) {
      case GREETING -> proceed(Optional.of(handshake.challenge()));
      case ECHO -> proceed(handshake.onEcho(frame.body(), sender));
      case PROOF -> proceed(handshake.onProof(frame.body(), sender));
      case PROBE -> send(List.of(Frame.echo()));
      case HELLO, MESSAGE, QUESTION, ANSWER, FAILURE -> onTrustedFrame(frame, sender, isMember);
    }
  }

  /** Counts a frame as its sender's activity, and returns true if that is a member. */
  private boolean recordFrame() {
    return standing != null && handshake.trustsOther() && standing.onFrame();
  }

  private void rejectOutdated(PeerAddress sender) {
    var oldest = PeerProtocolVersions.MIN_SUPPORTED_RELEASE;
    auth.warn(
        ("Peer %1$s runs a release older than %2$s and is rejected. Upgrade all peers to %2$s"
                + " first, or stop all peers and start them with this release")
            .formatted(sender, oldest));
    explain(at ->
        new ConnectError(
            ConnectError.Kind.STRANGER, at + ": it runs a release older than " + oldest));
    close();
  }

  /**
   * Sends the response to a handshake frame, if there is one. Then starts the identity check if
   * authentication has progressed far enough.
   */
  private void proceed(Optional<Frame> response) {
    response.ifPresent(target != null ? this::write : frame -> send(List.of(frame)));
    if (handshake.isRejected()) {
      explain(ConnectError::wrongKey);
      closeSoon();
    } else if (target != null && !introduced && handshake.isPassed()) {
      introduced = true;
      write(Frame.hello(identity.introduce(target.member()), target.member()));
    }
  }

  private void onTrustedFrame(Frame frame, PeerAddress sender, boolean isMember) {
    if (!handshake.trustsOther()) {
      handshake.onUntrustedMessage(sender);
      closeSoon();
    } else if (frame.kind() == Frame.Kind.HELLO) {
      onHello(frame);
    } else if (standing == null) {
      throw new IllegalArgumentException("a message before the identity check");
    } else {
      assembly
          .add(frame)
          .ifPresent(body -> dispatcher.received(frame, body, sender, isMember, this));
    }
  }

  private void onHello(Frame frame) {
    // A closed channel can still deliver frames, but would never release its member's run.
    if (standing != null || error != null || !channel.isActive()) {
      throw new IllegalArgumentException("an unexpected Hello");
    }
    var other = Hello.read(frame.body());
    int version = Math.toIntExact(protocol);
    if (target != null) {
      var verdict = Verdict.of(frame.service());
      finish(
          target,
          identity.onReply(target.member(), target.address(), other, verdict, version, this));
      return;
    }
    var reply =
        isAdmitted(other)
            ? identity.onHello(other, frame.number(), version, this)
            : identity.refuseUnlisted();
    standing = reply.standing();
    send(List.of(Frame.hello(reply.hello(), reply.verdict())));
    if (reply.verdict() == Verdict.UNLISTED) {
      standing = null; // frames that have already arrived must reach no service
    }
    if (reply.verdict() != Verdict.ACCEPTED) {
      closeSoon();
    }
  }

  /** Returns true if the caller has the key or a certificate, is a member, or needs neither. */
  private boolean isAdmitted(Hello other) {
    return handshake.isAuthenticated()
        || channel.pipeline().get(SslHandler.class) != null
        || identity.isOfOwnCluster(other)
        || auth.keyless()
            .refusal(((InetSocketAddress) channel.remoteAddress()).getAddress())
            .isEmpty();
  }

  private void finish(Target to, IdentityCheck.Outcome outcome) {
    switch (outcome) {
      case IdentityCheck.Opened(var granted) -> {
        standing = granted;
        if (to.member() != Hello.NOBODY) {
          handshake.report(to.member());
        }
        outbox.open();
      }
      case IdentityCheck.Refused(var reason) -> {
        error = reason;
        close();
      }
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
        if (target != null && wasOpened()) {
          target.observer().onSilenced();
        }
        close();
      } else {
        ping();
        if (silences > 1) {
          doubt(true);
        }
      }
    } else if (event instanceof SslHandshakeCompletionEvent done && !done.isSuccess()) {
      explain(at -> ConnectError.ofHandshake(at, done.cause()));
    }
    super.userEventTriggered(context, event);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    explain(at -> ConnectError.ofHandshake(at, cause));
    LOG.debug(
        "Closing the connection with {}: {}",
        peer == null ? "an unknown peer" : peer,
        cause.toString());
    close();
  }
}
