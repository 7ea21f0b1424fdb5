package io.sampo.cluster.socket;

import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import org.apache.pekko.Done;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.StreamTcpException;
import org.apache.pekko.stream.SubscriptionWithCancelException;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * An accepted connection as a stream stage: its input is written to the socket, and its output is
 * what the client sends. The poller reads, and the stream's own actor writes.
 *
 * <p>The socket closes when the input has completed and is written, and is reset if the stream
 * fails. If only the client stops sending, responses are still written. A client that takes no
 * output for {@link #STALL_TIMEOUT} is disconnected.
 */
final class SocketStage extends GraphStage<FlowShape<ByteString, ByteString>> {
  static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

  /**
   * A blocked write is repeated this often. The kernel reports a socket as writable only when a
   * third of its buffer is free, which can take a slow client minutes.
   */
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  private static final String RETRY = "retry";

  /** Reading pauses when this many chunks wait for demand. */
  private static final int MAX_UNREAD_CHUNKS = 2;

  /** Smaller outputs are collected, so that the frames of one response share a system call. */
  private static final int COALESCED_BYTES = 16 << 10;

  /** Without it, the JDK would keep a buffer of the largest response for each thread. */
  private static final ThreadLocal<ByteBuffer> WRITE_BUFFER =
      ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(128 << 10));

  private final Inlet<ByteString> toClient = Inlet.create("to-client");
  private final Outlet<ByteString> fromClient = Outlet.create("from-client");
  private final SocketChannel channel;
  private final SocketPoller poller;
  private final OpenConnection connection;
  private final Runnable onClosed;

  /** Creates the stage, which must be materialized once. It then owns the non-blocking channel. */
  SocketStage(
      SocketChannel channel, SocketPoller poller, OpenConnection connection, Runnable onClosed) {
    this.channel = channel;
    this.poller = poller;
    this.connection = connection;
    this.onClosed = onClosed;
  }

  OpenConnection connection() {
    return connection;
  }

  @Override
  public FlowShape<ByteString, ByteString> shape() {
    return FlowShape.of(toClient, fromClient);
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private final class Logic extends TimerGraphStageLogic implements SocketPoller.Handler {
    private final AsyncCallback<ByteString> received = createAsyncCallback(this::receive);
    private final AsyncCallback<IOException> broken = createAsyncCallback(this::failWith);
    private final AsyncCallback<Done> writable = createAsyncCallback(_ -> flush());
    private final AsyncCallback<Done> evicted = createAsyncCallback(_ -> giveWay());

    /** The chunks that wait for demand. An empty one stands for the end of the client's data. */
    private final Queue<ByteString> unread = new ArrayDeque<>();

    /** Guards {@link #chunksInFlight} and the interest in reading, which the poller shares. */
    private final Object reading = new Object();

    private int chunksInFlight;
    private @Nullable SelectionKey key;
    private ByteString unwritten = ByteString.emptyByteString();
    private boolean flushPending;
    private boolean finished;
    private int retriesWithoutProgress;

    Logic() {
      super(shape());
      setHandlers(
          toClient,
          fromClient,
          new AbstractInOutHandler() {
            @Override
            public void onPush() {
              send(grab(toClient));
            }

            @Override
            public void onUpstreamFinish() {
              proceed();
            }

            @Override
            public void onPull() {
              deliver();
            }

            @Override
            public void onDownstreamFinish(Throwable cause) {
              if (cause instanceof SubscriptionWithCancelException.NonFailureCancellation) {
                deliver();
              } else {
                failStage(cause);
              }
            }
          });
    }

    @Override
    public void preStart() {
      setKeepGoing(true);
      var _ = connection.whenEvicted().thenRun(() -> evicted.invoke(Done.done()));
      try {
        key = poller.register(channel, this);
        pull(toClient);
      } catch (IOException e) {
        failWith(e);
      }
    }

    @Override
    public void onReady(SelectionKey ready, ByteBuffer buffer) {
      if (ready.isWritable()) {
        ready.interestOpsAnd(~SelectionKey.OP_WRITE);
        writable.invoke(Done.done());
      }
      if (ready.isReadable()) {
        read(ready, buffer);
      }
    }

    /** Runs on the poller's thread. */
    private void read(SelectionKey ready, ByteBuffer buffer) {
      try {
        int count = channel.read(buffer);
        if (count == 0) {
          return;
        }
        synchronized (reading) {
          // The end counts as a full queue, so that reading never resumes after it.
          chunksInFlight += count < 0 ? 2 * MAX_UNREAD_CHUNKS : 1;
          if (chunksInFlight >= MAX_UNREAD_CHUNKS) {
            ready.interestOpsAnd(~SelectionKey.OP_READ);
          }
        }
        received.invoke(ByteString.fromByteBuffer(buffer.flip()));
      } catch (IOException e) {
        broken.invoke(e);
        ready.cancel();
      }
    }

    private void receive(ByteString chunk) {
      connection.noteUse();
      unread.add(chunk);
      deliver();
    }

    /** Pushes a chunk if there is demand. After a cancellation, discards all of them. */
    private void deliver() {
      while (!unread.isEmpty()) {
        if (unread.element().isEmpty()) {
          unread.clear();
          complete(fromClient);
        } else if (isClosed(fromClient)) {
          takeChunk();
        } else if (isAvailable(fromClient)) {
          push(fromClient, takeChunk());
        } else {
          return;
        }
      }
    }

    private ByteString takeChunk() {
      synchronized (reading) {
        if (chunksInFlight-- == MAX_UNREAD_CHUNKS) {
          await(SelectionKey.OP_READ);
        }
      }
      return unread.remove();
    }

    private void send(ByteString bytes) {
      unwritten = unwritten.concat(bytes);
      if (!flushPending) {
        // The callback runs when the stream has produced everything that is ready.
        flushPending = true;
        writable.invoke(Done.done());
      }
      proceed();
    }

    private void flush() {
      int before = unwritten.length();
      var buffer = WRITE_BUFFER.get();
      try {
        do {
          unwritten.copyToBuffer(buffer.clear());
          unwritten = unwritten.drop(channel.write(buffer.flip()));
        } while (unwritten.nonEmpty() && !buffer.hasRemaining());
      } catch (IOException e) {
        failWith(e);
        return;
      }
      if (unwritten.length() < before) {
        connection.noteUse();
        retriesWithoutProgress = 0;
      }
      flushPending = unwritten.nonEmpty();
      if (flushPending) {
        await(SelectionKey.OP_WRITE);
        if (!isTimerActive(RETRY)) {
          scheduleOnce(RETRY, RETRY_INTERVAL);
        }
      }
      proceed();
    }

    @Override
    public void onTimer(Object timer) {
      if (++retriesWithoutProgress > STALL_TIMEOUT.dividedBy(RETRY_INTERVAL)) {
        failStage(
            new StreamTcpException(
                "The client has not read for " + STALL_TIMEOUT.toSeconds() + " s"));
      } else {
        flush();
      }
    }

    /** Requests more output if there is room, or ends the stage when all output is written. */
    private void proceed() {
      if (isClosed(toClient)) {
        if (unwritten.isEmpty()) {
          finished = true;
          completeStage();
        }
      } else if (unwritten.length() < COALESCED_BYTES && !hasBeenPulled(toClient)) {
        pull(toClient);
      }
    }

    private void await(int operation) {
      var registered = Objects.requireNonNull(key);
      try {
        registered.interestOpsOr(operation);
        registered.selector().wakeup();
      } catch (CancelledKeyException _) {
        // A read has failed, and its error is on its way to this stage.
      }
    }

    /** Closes the socket for a new client. It is reset only if that cuts a response short. */
    private void giveWay() {
      finished = unwritten.isEmpty();
      failStage(new StreamTcpException("The idle connection was closed to make room for another"));
    }

    private void failWith(IOException cause) {
      failStage(new StreamTcpException("The connection closed with error: " + cause.getMessage()));
    }

    @Override
    public void postStop() {
      try (channel) {
        if (!finished) {
          channel.setOption(StandardSocketOptions.SO_LINGER, 0);
        }
      } catch (IOException _) {
        // The connection is gone either way.
      } finally {
        if (key != null) {
          key.selector().wakeup(); // the selector releases the file descriptor
        }
        onClosed.run();
      }
    }
  }
}
