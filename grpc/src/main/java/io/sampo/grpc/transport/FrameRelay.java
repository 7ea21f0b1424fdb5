package io.sampo.grpc.transport;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.http.impl.engine.http2.FrameEvent;
import org.apache.pekko.http.impl.engine.http2.FrameEvent.GoAwayFrame;
import org.apache.pekko.http.impl.engine.http2.Http2Compliance.Http2ProtocolException;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.BidiShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stage that passes the frames between a client and Pekko's demultiplexer through a {@link
 * StreamTable}. After any error it sends GOAWAY and closes the connection. It runs only once.
 */
final class FrameRelay
    extends GraphStage<BidiShape<FrameEvent, FrameEvent, FrameEvent, FrameEvent>> {
  private static final Logger LOG = LoggerFactory.getLogger(FrameRelay.class);

  /** Reading pauses while this many frames wait for a client that does not read. */
  private static final int MAX_QUEUED_FRAMES = 1024;

  /** Pekko's error messages may quote a whole frame. */
  private static final int MAX_REASON_BYTES = 200;

  private final Inlet<FrameEvent> fromServer = Inlet.create("from-server");
  private final Outlet<FrameEvent> toClient = Outlet.create("to-client");
  private final Inlet<FrameEvent> fromClient = Inlet.create("from-client");
  private final Outlet<FrameEvent> toServer = Outlet.create("to-server");
  private final StreamTable streams;
  private final ShutdownNotice shutdown;
  private final CompletableFuture<Executor> executor = new CompletableFuture<>();

  FrameRelay(StreamTable streams, ShutdownNotice shutdown) {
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

  private final class Logic extends GraphStageLogic {
    /** Whether Pekko has sent its SETTINGS, which must precede all other frames. */
    private boolean started;

    private boolean closing;
    private boolean hasSentGoAway;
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
      pull(fromServer);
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
      if (started && !hasSentGoAway && shutdown.isGiven()) {
        // RFC 9113, 6.8: the client starts no more calls here, but those in transit still run.
        send(
            new GoAwayFrame(
                Integer.MAX_VALUE, Http2Error.NO_ERROR.code(), ByteString.emptyByteString()));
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
