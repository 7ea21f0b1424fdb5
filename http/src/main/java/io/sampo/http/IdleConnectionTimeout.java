package io.sampo.http;

import io.sampo.cluster.socket.ConnectionAges;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.Connection;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.BidiShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;

/**
 * A stream stage that closes idle HTTP connections. Unlike Pekko's idle timeout, it does not fire
 * while a request is being processed. During shutdown it adds {@code Connection: close} to
 * responses, so that clients do not send a request on a connection that is about to close. It does
 * the same on a connection that has reached its maximum age, which is never closed without a
 * response.
 */
final class IdleConnectionTimeout
    extends GraphStage<BidiShape<HttpRequest, HttpRequest, HttpResponse, HttpResponse>> {
  private static final Connection LAST = Connection.create("close");

  private final Inlet<HttpRequest> fromClient = Inlet.create("asked");
  private final Outlet<HttpRequest> toHandler = Outlet.create("to-answer");
  private final Inlet<HttpResponse> fromHandler = Inlet.create("answered");
  private final Outlet<HttpResponse> toClient = Outlet.create("to-client");
  private final Duration limit;
  private final BooleanSupplier keepAlive;
  private final ConnectionAges ages;

  /**
   * Creates the idle timeout stage. Once {@code keepAlive} returns false, the connection is closed
   * after its next response.
   */
  IdleConnectionTimeout(Duration limit, BooleanSupplier keepAlive, ConnectionAges ages) {
    this.ages = ages;
    this.limit = limit;
    this.keepAlive = keepAlive;
  }

  @Override
  public BidiShape<HttpRequest, HttpRequest, HttpResponse, HttpResponse> shape() {
    return BidiShape.of(fromClient, toHandler, fromHandler, toClient);
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private final class Logic extends TimerGraphStageLogic {
    private static final String SILENCE = "silence";

    private static final String AGE = "age";

    private boolean isOld;
    private int inFlight;
    private long idleSinceNanos = System.nanoTime();

    Logic() {
      super(shape());
      setHandlers(
          fromClient,
          toHandler,
          new AbstractInOutHandler() {
            @Override
            public void onPush() {
              inFlight++;

              push(toHandler, grab(fromClient));
            }

            @Override
            public void onUpstreamFinish() {
              complete(toHandler);
            }

            @Override
            public void onPull() {
              pull(fromClient);
            }

            @Override
            public void onDownstreamFinish(Throwable cause) {
              cancel(fromClient, cause);
            }
          });
      setHandlers(
          fromHandler,
          toClient,
          new AbstractInOutHandler() {
            @Override
            public void onPush() {
              inFlight--;
              idleSinceNanos = System.nanoTime();
              var response = grab(fromHandler);
              // Pipelined requests that have already started must get their responses.
              boolean isLast = !keepAlive.getAsBoolean() || (isOld && inFlight == 0);
              push(toClient, isLast ? response.addHeader(LAST) : response);
            }

            @Override
            public void onUpstreamFinish() {
              complete(toClient);
            }

            @Override
            public void onPull() {
              pull(fromHandler);
            }

            @Override
            public void onDownstreamFinish(Throwable cause) {
              cancel(fromHandler, cause);
            }
          });
    }

    @Override
    public void preStart() {
      scheduleOnce(SILENCE, limit);
      ages.next().ifPresent(age -> scheduleOnce(AGE, age));
    }

    @Override
    public void onTimer(Object timer) {
      if (timer.equals(AGE)) {
        isOld = true;
        return;
      }
      // The timer checks for activity, which is cheaper than restarting it for every request.
      var left = inFlight > 0 ? limit : limit.minusNanos(System.nanoTime() - idleSinceNanos);
      if (left.isPositive()) {
        scheduleOnce(SILENCE, left);
      } else {
        completeStage();
      }
    }
  }
}
