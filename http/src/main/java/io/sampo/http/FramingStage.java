package io.sampo.http;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.TLSProtocol.SendBytes;
import org.apache.pekko.stream.TLSProtocol.SessionBytes;
import org.apache.pekko.stream.TLSProtocol.SslTlsInbound;
import org.apache.pekko.stream.TLSProtocol.SslTlsOutbound;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.jspecify.annotations.Nullable;

/** Runs {@link RequestFraming} on a connection, and bounds how long it holds back a request. */
final class FramingStage extends GraphStage<FlowShape<SslTlsInbound, SslTlsInbound>> {
  /** After this time the headers go on alone, so that a stalled client gets its error. */
  private static final Duration MAX_HOLD = Duration.ofMillis(200);

  private static final String HOLD = "hold";

  private final Inlet<SslTlsInbound> in = Inlet.create("unframed");
  private final Outlet<SslTlsInbound> out = Outlet.create("framed");
  private final RequestFraming framing = new RequestFraming();

  /** Maps the connection's output, so that a rejected request gets its reason. */
  SslTlsOutbound explain(SslTlsOutbound output) {
    return output instanceof SendBytes data ? new SendBytes(framing.explain(data.bytes())) : output;
  }

  @Override
  public FlowShape<SslTlsInbound, SslTlsInbound> shape() {
    return FlowShape.of(in, out);
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private final class Logic extends TimerGraphStageLogic {

    private final Queue<SslTlsInbound> ready = new ArrayDeque<>();
    private @Nullable SessionBytes last;

    Logic() {
      super(shape());
      setHandlers(
          in,
          out,
          new AbstractInOutHandler() {
            @Override
            public void onPush() {
              accept(grab(in));
              proceed();
            }

            @Override
            public void onUpstreamFinish() {
              release();
              proceed();
            }

            @Override
            public void onPull() {
              proceed();
            }
          });
    }

    private void accept(SslTlsInbound input) {
      if (input instanceof SessionBytes data) {
        last = data;
        for (var part : framing.split(data.bytes())) {
          ready.add(new SessionBytes(data.session(), part));
        }
        if (framing.isHolding() && !isTimerActive(HOLD)) {
          scheduleOnce(HOLD, MAX_HOLD);
        }
      } else {
        release();
        ready.add(input);
      }
    }

    @Override
    public void onTimer(Object timer) {
      release();
      proceed();
    }

    private void release() {
      if (last != null && framing.isHolding()) {
        ready.add(new SessionBytes(last.session(), framing.release()));
      }
    }

    private void proceed() {
      if (isAvailable(out) && !ready.isEmpty()) {
        push(out, ready.remove());
      }
      if (ready.isEmpty() && isClosed(in)) {
        completeStage();
      } else if (isAvailable(out) && !hasBeenPulled(in)) {
        pull(in);
      }
    }
  }
}
