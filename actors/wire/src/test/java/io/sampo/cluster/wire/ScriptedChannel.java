package io.sampo.cluster.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A fake connection whose socket capacity and write failures are set by the test. Event loop tasks
 * run only in {@link #runPendingTasks}.
 */
final class ScriptedChannel extends EmbeddedChannel implements ConnectionSendQueue.Socket {
  private final ByteBuf taken = Unpooled.buffer();
  private int roomBytes = Integer.MAX_VALUE;
  private boolean broken;
  private Runnable whileWriting = () -> {};

  /** Sets how many more bytes the socket accepts. */
  void room(int bytes) {
    roomBytes = bytes;
  }

  /** Sets whether writes fail after the socket has accepted the bytes that fit. */
  void broken(boolean broken) {
    this.broken = broken;
  }

  /** Sets a callback that runs whenever a sending thread writes directly to the socket. */
  void whileWriting(Runnable happens) {
    whileWriting = happens;
  }

  int takenBytes() {
    return taken.readableBytes();
  }

  /** Returns the numbers of the complete frames written to the socket. */
  List<Long> numbers() {
    var reader =
        new EmbeddedChannel(new FrameDecoder(() -> Integer.MAX_VALUE, _ -> Optional.empty()));
    reader.writeInbound(taken.copy());
    var numbers = new ArrayList<Long>();
    for (Frame frame = reader.readInbound(); frame != null; frame = reader.readInbound()) {
      numbers.add(frame.number());
    }
    return numbers;
  }

  @Override
  public boolean writeNow(ByteBuffer[] bytes) throws IOException {
    whileWriting.run();
    boolean all = true;
    for (var part : bytes) {
      int taking = Math.min(roomBytes, part.remaining());
      take(Unpooled.wrappedBuffer(part.slice(part.position(), taking)), taking);
      part.position(part.position() + taking);
      all &= !part.hasRemaining();
    }
    return all;
  }

  @Override
  protected void doWrite(ChannelOutboundBuffer waiting) throws IOException {
    while (waiting.current() instanceof ByteBuf bytes) {
      int taking = Math.min(roomBytes, bytes.readableBytes());
      take(bytes, taking);
      if (bytes.isReadable()) {
        return;
      }
      waiting.remove();
    }
  }

  private void take(ByteBuf from, int bytes) throws IOException {
    taken.writeBytes(from, bytes);
    roomBytes -= bytes;
    if (broken && roomBytes == 0) {
      throw new IOException("the connection is broken");
    }
  }
}
