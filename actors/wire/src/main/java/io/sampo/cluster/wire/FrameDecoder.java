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
 * Decodes frames from a byte stream, on the event loop. It copies each body to its final buffer and
 * retains no Netty buffers. The length in a frame header is not trusted for allocation: a buffer is
 * at most twice as large as the data received on the connection so far. An invalid or oversized
 * frame closes the connection.
 */
final class FrameDecoder extends SimpleChannelInboundHandler<ByteBuf> {
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private final IntSupplier maxFrameBytes;
  private final LongFunction<Optional<ByteBuffer>> places;

  /** The buffer for a frame's length prefix and header; the length is read and validated first. */
  private final ByteBuffer start = ByteBuffer.allocate(Frame.START_BYTES).limit(Integer.BYTES);

  /** The frame whose body is being received. */
  private @Nullable Frame frame;

  /** The unfilled part of the current frame's body. */
  private ByteBuffer rest = NOTHING;

  /**
   * The body length declared in the current frame's header. The body buffer grows as data arrives,
   * so it may still be smaller.
   */
  private int bodyBytes;

  private long receivedBytes;
  private boolean failed;

  /**
   * Creates a decoder.
   *
   * @param maxFrameBytes supplies the size limit of header and body for each frame
   * @param places returns the caller's buffer for a response by correlation id, if it has one
   */
  FrameDecoder(IntSupplier maxFrameBytes, LongFunction<Optional<ByteBuffer>> places) {
    super(ByteBuf.class);
    this.places = places;
    this.maxFrameBytes = maxFrameBytes;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, ByteBuf in) throws IOException {
    if (failed) {
      return;
    }
    failed = true; // reset below unless decoding throws
    receivedBytes += in.readableBytes();
    while (in.isReadable()) {
      readOn(in).ifPresent(context::fireChannelRead);
    }
    if (frame != null && rest.isDirect()) {
      var plain = CallerThreadWriteSocketChannel.unencrypted(context.channel());
      if (plain != null) {
        plain.readNow(rest); // read directly, to avoid copying through Netty's buffers
        whole(frame).ifPresent(context::fireChannelRead);
      }
    }
    failed = false;
  }

  /** Consumes some input, and returns the current frame if it is now complete. */
  private Optional<Frame> readOn(ByteBuf in) {
    if (frame == null) {
      frame = started(in);
    }
    return frame == null ? Optional.empty() : filled(frame, in);
  }

  /** Reads the header; returns the frame without its body, or {@code null} if bytes are missing. */
  private @Nullable Frame started(ByteBuf in) {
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
    var started = Frame.decodeHeader(start.flip(), places, 2 * receivedBytes);
    rest = started.content().duplicate();
    return started;
  }

  private void check(int length) {
    if (length < 0 || length > maxFrameBytes.getAsInt()) {
      throw new TooLongFrameException("a frame of " + length + " bytes");
    }
    if (length < Frame.HEAD_BYTES) {
      throw new IllegalArgumentException("a frame of " + length + " bytes");
    }
  }

  private Optional<Frame> filled(Frame started, ByteBuf in) {
    int end = rest.limit();
    in.readBytes(rest.limit(Math.min(end, rest.position() + in.readableBytes())));
    rest.limit(end);
    if (!rest.hasRemaining() && end < bodyBytes) {
      grow(started);
      return Optional.empty();
    }
    return whole(started);
  }

  /**
   * Grows the buffer of the current frame's body. This is needed only early in a connection, while
   * buffer sizes are limited by the bytes received so far.
   */
  private void grow(Frame started) {
    var larger = ByteBuffer.allocate((int) Math.min(bodyBytes, 2 * receivedBytes));
    frame = started.with(larger);
    rest = larger.duplicate().put(rest.flip());
  }

  private Optional<Frame> whole(Frame started) {
    if (rest.hasRemaining()) {
      return Optional.empty();
    }
    frame = null;
    rest = NOTHING;
    start.clear().limit(Integer.BYTES);
    return Optional.of(started);
  }
}
