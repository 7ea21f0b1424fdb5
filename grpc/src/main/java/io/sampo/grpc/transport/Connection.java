package io.sampo.grpc.transport;

import io.sampo.cluster.socket.ConnectionAges;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.impl.engine.http2.Http2;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins the requests that Pekko has parsed with their bodies, and runs a bounded number of them.
 *
 * <p>A cancelled call keeps its slot until its handler is done, and one that is cancelled while it
 * waits never starts. So cancelling gets a client no more work done than waiting does, which
 * defeats Rapid Reset (CVE-2023-44487). Not thread-safe: the stages of a connection share one
 * actor.
 */
final class Connection {
  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

  /** The outcome of a call. Pekko drops the response if the stream has closed. */
  record Result(int streamId, boolean started, HttpResponse response) {}

  private record Call(int streamId, HttpRequest request, CompletableFuture<Result> result) {}

  /** Calls that wait for their first data or for a slot. Each has an open stream. */
  private final Map<Integer, Call> waiting = new HashMap<>();

  /** The stream ids of the calls that wait only for a slot, oldest first. */
  private final SequencedSet<Integer> ready = new LinkedHashSet<>();

  private final StreamTable streams;
  private final FrameRelay relay;
  private final Function<HttpRequest, CompletionStage<HttpResponse>> handler;
  private int freeSlots;

  /** {@code handler} must return at once, and must not throw. */
  Connection(
      FrameLimits frameLimits,
      HeaderLimits headerLimits,
      ShutdownNotice shutdown,
      ConnectionAges ages,
      int slots,
      Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
    this.handler = handler;
    freeSlots = slots;
    streams = new StreamTable(frameLimits, headerLimits, this::advance);
    relay = new FrameRelay(streams, shutdown, ages);
  }

  FrameRelay relay() {
    return relay;
  }

  /** Queues a call. The stage never fails, and its result must be passed to {@link #finish}. */
  CompletionStage<Result> submit(HttpRequest request) {
    int id = (Integer) request.getAttribute(Http2.streamId()).orElseThrow();
    var call = new Call(id, request, new CompletableFuture<>());
    waiting.put(id, call);
    advance(id);
    return call.result();
  }

  /** Frees the call's slot, and returns its response. */
  HttpResponse finish(Result result) {
    if (result.started()) {
      freeSlots++;
      if (!ready.isEmpty()) {
        advance(ready.getFirst());
      }
    }
    return result.response().addAttribute(Http2.streamId(), result.streamId());
  }

  private void advance(int id) {
    var call = waiting.get(id);
    if (call == null) {
      return;
    }
    var body = streams.findBody(id);
    if (body == null) {
      dequeue(id);
      call.result().complete(new Result(id, false, HttpResponse.create()));
    } else if (body.isReadable() && freeSlots > 0) {
      dequeue(id);
      start(call, body);
    } else if (body.isReadable()) {
      ready.add(id);
    }
  }

  private void dequeue(int id) {
    waiting.remove(id);
    ready.remove(id);
  }

  private void start(Call call, RequestBody body) {
    freeSlots--;
    handler
        .apply(attach(call, body).addAttribute(Cancellation.KEY, body))
        .exceptionally(failure -> {
          LOG.error("A gRPC handler failed", failure);
          return HttpResponse.create().withStatus(StatusCodes.INTERNAL_SERVER_ERROR);
        })
        .thenAccept(
            response -> call.result().complete(new Result(call.streamId(), true, response)));
  }

  /** A complete body becomes a strict entity, which saves most calls a Pekko stream. */
  private HttpRequest attach(Call call, RequestBody body) {
    int id = call.streamId();
    var type = call.request().entity().getContentType();
    if (body.isEnded()) {
      var data = body.take();
      streams.release(id, data.length());
      return call.request().withEntity(type, data);
    }
    var chunks = body.stream(bytes -> relay.execute(() -> streams.release(id, bytes)));
    return call.request().withEntity(HttpEntities.createChunked(type, chunks));
  }
}
