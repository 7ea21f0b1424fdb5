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
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection, at one of its ends: greets, puts together what comes, and leaves what is to be
 * sent to its {@link Outbox}. A connection over which nothing comes back ends: the network may have
 * forgotten it. {@link #send} and {@link #close} may be called by any thread, the rest by the
 * connection's.
 */
final class ConnectionHandler extends SimpleChannelInboundHandler<Frame> {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionHandler.class);

  /** Changes with the form of frames; peers with another one cannot talk to each other at all. */
  private static final byte FORM = 2;

  /** Of these without anything read the last ends the connection. */
  private static final int MOST_SILENCES = 3;

  /** Who takes part in conversations. */
  interface Party {
    /** Whether something that comes is let in; something came from that peer. */
    void heard(PeerAddress peer);

    /** That peer has said which {@link Protocol} it understands. */
    void understands(PeerAddress peer, int protocol);

    /** A whole message of that peer. */
    void received(Frame last, ByteBuffer body, PeerAddress sender, ConnectionHandler from);
  }

  private final Party party;
  private final Channel channel;
  private final Optional<PeerAddress> self;
  private final Assembly assembly;
  private final Outbox outbox;
  private @Nullable PeerAddress peer;
  private int silences;

  private ConnectionHandler(
      Party party,
      Channel channel,
      Optional<PeerAddress> self,
      @Nullable PeerAddress peer,
      long mostBytes) {
    super(Frame.class);
    this.party = party;
    this.channel = channel;
    this.self = self;
    this.peer = peer;
    this.assembly = new Assembly(mostBytes);
    this.outbox = new Outbox(channel, DirectChannel.unencrypted(channel), mostBytes);
  }

  /**
   * That this peer begins; it says who it is.
   *
   * @param mostBytes that wait to be sent, and of messages of which parts are missing
   */
  static ConnectionHandler begun(
      Party party, Channel channel, PeerAddress self, PeerAddress peer, long mostBytes) {
    return new ConnectionHandler(party, channel, Optional.of(self), peer, mostBytes);
  }

  /** That another peer begins; otherwise the same. */
  static ConnectionHandler taken(Party party, Channel channel, long mostBytes) {
    return new ConnectionHandler(party, channel, Optional.empty(), null, mostBytes);
  }

  /**
   * Sends these one after the other, as soon as the connection is made. Any thread.
   *
   * @return false where too much waits already; nothing is sent then
   */
  boolean send(List<Frame> frames) {
    return outbox.send(frames);
  }

  void close() {
    channel.close();
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    self.map(ConnectionHandler::greeting)
        .map(this::write)
        .orElseGet(channel::newSucceededFuture)
        .addListener(
            greeted -> {
              if (greeted.isSuccess()) {
                outbox.open();
              }
            });
    context.fireChannelActive();
  }

  private ChannelFuture write(Frame frame) {
    return channel
        .writeAndFlush(Unpooled.wrappedBuffer(frame.toBuffers()))
        .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
  }

  private static Frame greeting(PeerAddress self) {
    return new Frame(
        Frame.Kind.GREETING, FORM, Protocol.CURRENT, 0, 1, self.toString().getBytes(UTF_8));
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
    party.heard(sender);
    switch (frame.kind()) {
      case GREETING -> {
        party.understands(sender, Math.toIntExact(frame.number()));
        send(List.of(Frame.echo()));
      }
      case ECHO -> party.understands(sender, Math.toIntExact(frame.number()));
      case PROBE -> send(List.of(Frame.echo()));
      case MESSAGE, QUESTION, ANSWER, FAILURE ->
          assembly.add(frame).ifPresent(body -> party.received(frame, body, sender, this));
    }
  }

  private static PeerAddress greeted(Frame frame) {
    if (frame.kind() != Frame.Kind.GREETING || frame.service() != FORM) {
      throw new IllegalArgumentException("does not greet as a peer");
    }
    return PeerAddress.of("http://" + new String(frame.body(), UTF_8));
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
    if (event instanceof IdleStateEvent) {
      if (++silences == MOST_SILENCES) {
        LOG.debug("nothing comes back from {}", peer);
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
        "the connection with {} ends: {}", peer == null ? "a stranger" : peer, cause.toString());
    close();
  }
}
