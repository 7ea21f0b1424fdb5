package io.sampo.grpc.transport;

import io.sampo.cluster.socket.ConnectionAges;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.http.impl.engine.http2.FrameEvent;
import org.apache.pekko.http.impl.engine.http2.FrameEvent.GoAwayFrame;
import org.apache.pekko.http.impl.engine.http2.FrameEvent.PingFrame;
import org.apache.pekko.http.impl.engine.http2.Http2Compliance.Http2ProtocolException;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.BidiShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stage that passes the frames between a client and Pekko's demultiplexer through a {@link
 * StreamTable}. After any error it sends GOAWAY and closes the connection. It runs only once.
 *
 * <p>A connection that has reached its maximum age ends without failing a call:
 *
 * <ol>
 *   <li>A GOAWAY tells the client to start its calls elsewhere. Those that arrive still run.
 *   <li>When no stream is open, the stage sends a PING. Its acknowledgement shows that the client
 *       has read every response, and that its earlier calls have arrived.
 *   <li>If one of them came after the PING, step 2 is repeated. Otherwise a second GOAWAY names the
 *       last call, so that the client may repeat any later one, and the connection closes.
 * </ol>
 */
final class FrameRelay
    extends GraphStage<BidiShape<FrameEvent, FrameEvent, FrameEvent, FrameEvent>> {
  private static final Logger LOG = LoggerFactory.getLogger(FrameRelay.class);

  /** Reading pauses while this many frames wait for a client that does not read. */
  private static final int MAX_QUEUED_FRAMES = 1024;

  /** Pekko's error messages may quote a whole frame. */
  private static final int MAX_REASON_BYTES = 200;

  private static final ByteString LAST_PING = ByteString.fromString("max. age");
  private static final int NO_PING = -1;

  private final Inlet<FrameEvent> fromServer = Inlet.create("from-server");
  private final Outlet<FrameEvent> toClient = Outlet.create("to-client");
  private final Inlet<FrameEvent> fromClient = Inlet.create("from-client");
  private final Outlet<FrameEvent> toServer = Outlet.create("to-server");
  private final StreamTable streams;
  private final ShutdownNotice shutdown;
  private final ConnectionAges ages;
  private final CompletableFuture<Executor> executor = new CompletableFuture<>();

  FrameRelay(StreamTable streams, ShutdownNotice shutdown, ConnectionAges ages) {
    this.ages = ages;
    this.shutdown = shutdown;
    this.streams = streams;
  }

  /** Runs a task of any thread in the stage, unless that has stopped, and sends what it queued. */
  void execute(Runnable task) {
    executor.thenAccept(stage -> stage.execute(task));
  }

  @Override
  public BidiShape<FrameEvent, FrameEvent, FrameEvent, FrameEvent> shape() {
    return BidiShape.of(fromServer, toClient, fromClient, toServer);
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private final class Logic extends TimerGraphStageLogic {
    /** Whether Pekko has sent its SETTINGS, which must precede all other frames. */
    private boolean started;

    private boolean closing;
    private boolean hasSentGoAway;
    private boolean isOld;

    /** The id of the last stream at the time of the PING that awaits its acknowledgement. */
    private int pingedAfter = NO_PING;

    private final Runnable onShutdown = this::wakeUp;

    Logic() {
      super(shape());
      handleInlet(fromClient, this::receive);
      handleInlet(fromServer, this::send);
      var demand =
          new AbstractOutHandler() {
            @Override
            public void onPull() {
              pump();
            }
          };
      setHandler(toClient, demand);
      setHandler(toServer, demand);
    }

    private void handleInlet(Inlet<FrameEvent> inlet, Consumer<FrameEvent> consumer) {
      setHandler(
          inlet,
          new AbstractInHandler() {
            @Override
            public void onPush() {
              consumer.accept(grab(inlet));
              pump();
            }

            @Override
            public void onUpstreamFinish() {
              close();
              pump();
            }

            @Override
            public void onUpstreamFailure(Throwable failure) {
              abort(failure);
              pump();
            }
          });
    }

    @Override
    public void preStart() {
      var callback =
          this.<Runnable>createAsyncCallback(task -> {
            task.run();
            pump();
          });
      executor.complete(callback::invoke);
      shutdown.subscribe(onShutdown);
      ages.next().ifPresent(age -> scheduleOnce("age", age));
      pull(fromServer);
    }

    @Override
    public void onTimer(Object timer) {
      isOld = true;
      pump();
    }

    @Override
    public void postStop() {
      shutdown.unsubscribe(onShutdown);
      streams.closeAll();
    }

    /** Makes the stage pump, from any thread. */
    private void wakeUp() {
      execute(() -> {});
    }

    private void receive(FrameEvent frame) {
      if (frame instanceof PingFrame ping && ping.ack() && ping.data().equals(LAST_PING)) {
        if (pingedAfter == streams.lastStreamId()) {
          goAway(pingedAfter);
          close();
        }
        pingedAfter = NO_PING;
        return;
      }
      try {
        var forwarded = streams.receive(frame);
        if (forwarded != null) {
          push(toServer, forwarded);
        }
      } catch (Http2ProtocolException e) {
        abort(e);
      }
    }

    private void send(FrameEvent frame) {
      started = true;
      streams.send(frame);
      hasSentGoAway |= frame instanceof GoAwayFrame;
      if (frame instanceof GoAwayFrame goAway
          && !goAway.errorCode().equals(Http2Error.NO_ERROR.code())) {
        close();
      }
    }

    private void goAway(int lastStreamId) {
      send(new GoAwayFrame(lastStreamId, Http2Error.NO_ERROR.code(), ByteString.emptyByteString()));
    }

    private void abort(Throwable failure) {
      LOG.debug("Closing a gRPC connection", failure);
      var code =
          failure instanceof Http2ProtocolException e
              ? e.errorCode()
              : Http2Error.PROTOCOL_ERROR.code();
      var reason = ByteString.fromString(String.valueOf(failure.getMessage()));
      send(new GoAwayFrame(streams.lastStreamId(), code, reason.take(MAX_REASON_BYTES)));
    }

    private void close() {
      closing = true;
      streams.closeAll();
      cancel(fromClient);
      cancel(fromServer);
    }

    /** Sends a queued frame if the client can take it, and requests the frames that have room. */
    private void pump() {
      if (started && !hasSentGoAway && (isOld || shutdown.isGiven())) {
        // RFC 9113, 6.8: the client starts no more calls here, but those in transit still run.
        goAway(Integer.MAX_VALUE);
      }
      if (started && isOld && !closing && pingedAfter == NO_PING && streams.isEmpty()) {
        pingedAfter = streams.lastStreamId();
        send(new PingFrame(/* ack= */ false, LAST_PING));
      }
      var frame = started && isAvailable(toClient) ? streams.pollOutput() : null;
      if (frame != null) {
        push(toClient, frame);
      }
      if (closing) {
        if (streams.queuedFrames() == 0) {
          completeStage();
        }
        return;
      }
      if (isAvailable(toClient) && !hasBeenPulled(fromServer)) {
        pull(fromServer);
      }
      if (started
          && isAvailable(toServer)
          && !hasBeenPulled(fromClient)
          && streams.queuedFrames() < MAX_QUEUED_FRAMES) {
        pull(fromClient);
      }
    }
  }
}
