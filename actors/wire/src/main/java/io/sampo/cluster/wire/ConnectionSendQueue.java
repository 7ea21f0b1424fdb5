package io.sampo.cluster.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The bounded FIFO send queue of one connection.
 *
 * <p>Any thread may {@link #send}. One sender at a time drains the queue into the socket, including
 * frames that others add meanwhile. When the socket is full, the event loop takes over. A failed
 * write closes the connection, because nothing can follow a partial frame. The {@link
 * ConnectionHandler} opens and shuts the queue on the event loop.
 */
final class ConnectionSendQueue {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionSendQueue.class);

  /**
   * Maximum bytes that a sending thread writes before the event loop takes over the queue. Without
   * this limit, frames from other senders could keep the sending thread busy indefinitely.
   */
  static final long MAX_DRAIN_BYTES = 1 << 20;

  /** A socket that any thread can write to, one thread at a time. */
  interface Socket {
    /**
     * Writes as much as the socket accepts, without blocking.
     *
     * @return whether all bytes were written; the buffer positions show what remains
     * @throws IOException if the connection is closed
     */
    boolean writeNow(ByteBuffer[] bytes) throws IOException;
  }

  /** The result of one attempt to drain the queue. */
  private enum DrainResult {
    /** The queue is empty. */
    DONE,
    /**
     * Frames remain, because the socket buffer is full or this thread has reached its write limit.
     * The event loop sends them.
     */
    STOPPED,
    /** A socket write failed, and the connection is being closed. */
    FAILED
  }

  private final Channel channel;

  /** The socket for direct writes; {@code null} if only the event loop may write, as with TLS. */
  private final @Nullable Socket socket;

  private final long maxBytes;
  private final AtomicLong pendingBytes = new AtomicLong();
  private final Queue<Frame> queue = new ConcurrentLinkedQueue<>();

  /**
   * True while a thread drains the queue. Updating this flag also makes that thread's writes
   * visible to the next draining thread.
   */
  private final AtomicBoolean draining = new AtomicBoolean();

  /**
   * The remainder of a frame that did not fit into the socket buffer. Only the thread that is
   * draining the queue may access it.
   */
  private @Nullable ByteBuf rest;

  private volatile boolean open;
  private volatile boolean wasOpened;

  /**
   * Creates a queue that buffers frames until it is opened.
   *
   * @param maxBytes the queue's size limit; a single message may exceed it
   */
  ConnectionSendQueue(Channel channel, @Nullable Socket socket, long maxBytes) {
    this.channel = channel;
    this.socket = socket;
    this.maxBytes = maxBytes;
  }

  /**
   * Sends frames in order, once the queue is open. Thread-safe and non-blocking.
   *
   * @return false if the queue is full; nothing is sent then
   */
  boolean send(List<Frame> frames) {
    long bytes = frames.stream().mapToLong(Frame::bytes).sum();
    long before = pendingBytes.getAndAdd(bytes);
    if (before > 0 && before + bytes > maxBytes) {
      pendingBytes.addAndGet(-bytes);
      return false;
    }
    queue.addAll(frames);
    try {
      pump();
    } catch (RejectedExecutionException _) {
      // The event loop has shut down and closed the connection, which fails the pending requests.
    }
    return true;
  }

  /** Starts sending the queued frames. */
  void open() {
    wasOpened = true;
    open = true;
    pump();
  }

  boolean wasOpened() {
    return wasOpened;
  }

  /** Stops sending. */
  void shut() {
    open = false;
  }

  /** Drains the queue, unless another thread is doing so or the queue is not open. */
  private void pump() {
    while (open && !queue.isEmpty() && draining.compareAndSet(false, true)) {
      switch (socket == null ? DrainResult.STOPPED : writeTo(socket)) {
        case DONE -> draining.set(false); // the loop then picks up frames added meanwhile
        case STOPPED -> {
          channel.eventLoop().execute(this::drainOnEventLoop);
          return;
        }
        case FAILED -> {
          return;
        }
      }
    }
  }

  private DrainResult writeTo(Socket to) {
    boolean well = false;
    try {
      var progress = writeSome(to);
      well = true;
      return progress;
    } catch (IOException e) {
      LOG.debug("Closing the connection with {}: {}", channel.remoteAddress(), e.toString());
      return DrainResult.FAILED;
    } finally {
      if (!well) {
        fail();
      }
    }
  }

  private DrainResult writeSome(Socket to) throws IOException {
    long writtenBytes = 0;
    while (writtenBytes < MAX_DRAIN_BYTES) {
      var frame = next();
      if (frame == null) {
        return DrainResult.DONE;
      }
      writtenBytes += frame.bytes();
      var bytes = frame.toBuffers();
      if (!to.writeNow(bytes)) {
        rest = Unpooled.wrappedBuffer(bytes);
        return DrainResult.STOPPED;
      }
    }
    return DrainResult.STOPPED;
  }

  private @Nullable Frame next() {
    var frame = queue.poll();
    if (frame != null) {
      pendingBytes.addAndGet(-frame.bytes());
    }
    return frame;
  }

  private void fail() {
    shut();
    channel.close();
  }

  /** Writes the queued frames on the event loop; other threads do not write until it is done. */
  private void drainOnEventLoop() {
    var last = channel.newSucceededFuture();
    if (rest != null) {
      last = write(rest);
      rest = null;
    }
    while (channel.isWritable()) {
      var frame = next();
      if (frame == null) {
        break;
      }
      last = write(Unpooled.wrappedBuffer(frame.toBuffers()));
    }
    channel.flush();
    last.addListener(done -> {
      if (done.isSuccess()) {
        draining.set(false);
        pump();
      }
    });
  }

  private ChannelFuture write(ByteBuf bytes) {
    return channel.write(bytes).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
  }
}
