package io.sampo.cluster.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.TooLongFrameException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Frames from bytes, however these come in pieces. Copies what comes to where it stays and keeps no
 * buffer of the connection; a body's array is at most twice as long as all that the connection has
 * delivered, whatever length is announced. What is no frame, or a longer one, ends the connection:
 * nothing behind it is read. On the connection's thread.
 */
final class FrameDecoder extends SimpleChannelInboundHandler<ByteBuf> {
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private final IntSupplier longest;
  private final LongFunction<Optional<ByteBuffer>> places;

  /** What stands before a body; the limit is behind the length until that is found good. */
  private final ByteBuffer start = ByteBuffer.allocate(Frame.START_BYTES).limit(Integer.BYTES);

  /** Whose body comes now. */
  private @Nullable Frame frame;

  /** What of its body is still to come. */
  private ByteBuffer rest = NOTHING;

  /** The announced length of that body. Its array may still be shorter. */
  private int bodyBytes;

  private long receivedBytes;
  private boolean failed;

  /**
   * At the start of a frame.
   *
   * @param longest bytes of head and body; asked for each frame
   * @param places see {@link Frame#begun}
   */
  FrameDecoder(IntSupplier longest, LongFunction<Optional<ByteBuffer>> places) {
    super(ByteBuf.class);
    this.places = places;
    this.longest = longest;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, ByteBuf in) throws IOException {
    if (failed) {
      return;
    }
    failed = true; // unless all of it can be read
    receivedBytes += in.readableBytes();
    while (in.isReadable()) {
      readOn(in).ifPresent(context::fireChannelRead);
    }
    if (frame != null && rest.isDirect()) {
      var plain = DirectChannel.unencrypted(context.channel());
      if (plain != null) {
        plain.readNow(
            rest); // which spares a piece of a file the way through the connection's buffers
        whole(frame).ifPresent(context::fireChannelRead);
      }
    }
    failed = false;
  }

  /** Takes a part of what came: the frame, if it is whole now. */
  private Optional<Frame> readOn(ByteBuf in) {
    if (frame == null) {
      frame = begun(in);
    }
    return frame == null ? Optional.empty() : filled(frame, in);
  }

  /** The frame without its body, if all that stands before that has come. */
  private @Nullable Frame begun(ByteBuf in) {
    int bytes = Math.min(in.readableBytes(), start.remaining());
    in.readBytes(start.array(), start.position(), bytes);
    start.position(start.position() + bytes);
    if (start.hasRemaining()) {
      return null;
    }
    if (start.limit() == Integer.BYTES) {
      check(start.getInt(0));
      start.limit(Frame.START_BYTES);
      return null;
    }
    bodyBytes = start.getInt(0) - Frame.HEAD_BYTES;
    var begun = Frame.begun(start.flip(), places, 2 * receivedBytes);
    rest = begun.content().duplicate();
    return begun;
  }

  private void check(int length) {
    if (length < 0 || length > longest.getAsInt()) {
      throw new TooLongFrameException("a frame of " + length + " bytes");
    }
    if (length < Frame.HEAD_BYTES) {
      throw new IllegalArgumentException("a frame of " + length + " bytes");
    }
  }

  private Optional<Frame> filled(Frame begun, ByteBuf in) {
    int end = rest.limit();
    in.readBytes(rest.limit(Math.min(end, rest.position() + in.readableBytes())));
    rest.limit(end);
    if (!rest.hasRemaining() && end < bodyBytes) {
      grow(begun);
      return Optional.empty();
    }
    return whole(begun);
  }

  /** Only the first large frames of a connection are copied like this. */
  private void grow(Frame begun) {
    var larger = ByteBuffer.allocate((int) Math.min(bodyBytes, 2 * receivedBytes));
    frame = begun.with(larger);
    rest = larger.duplicate().put(rest.flip());
  }

  private Optional<Frame> whole(Frame begun) {
    if (rest.hasRemaining()) {
      return Optional.empty();
    }
    frame = null;
    rest = NOTHING;
    start.clear().limit(Integer.BYTES);
    return Optional.of(begun);
  }
}
