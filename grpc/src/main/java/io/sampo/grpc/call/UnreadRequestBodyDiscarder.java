package io.sampo.grpc.call;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.stream.SourceShape;
import org.apache.pekko.stream.javadsl.Broadcast;
import org.apache.pekko.stream.javadsl.GraphDSL;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Discards the unread part of a failed call's request before the status is sent.
 *
 * <p>A response that ends before its request resets the HTTP/2 stream, and a client or proxy that
 * is still sending might report only the reset.
 */
final class UnreadRequestBodyDiscarder {
  /**
   * A rejected request's body is discarded up to this multiple of the message size limit. Beyond
   * that, its HTTP/2 stream is reset.
   */
  private static final int MAX_SIZE_FACTOR = 4;

  /**
   * Longest wait for a rejected request to end before its gRPC error is sent. A streaming client
   * might otherwise wait for a response forever.
   */
  private static final Duration MAX_DELAY = Duration.ofSeconds(1);

  private final CompletableFuture<Done> ended = new CompletableFuture<>();

  /** Returns the request body, which fails if it is too large even to discard. */
  static Source<ByteString, ?> boundedBody(HttpRequest request, GrpcHandlerDependencies context) {
    return request
        .entity()
        .withSizeLimit((long) MAX_SIZE_FACTOR * context.maxMessageBytes())
        .getDataBytes();
  }

  /**
   * Reads and discards a rejected request's body. The returned stage never fails, and completes
   * when the gRPC error status may be sent.
   */
  static CompletionStage<Done> discard(HttpRequest request, GrpcHandlerDependencies context) {
    if (request.entity().isStrict()) {
      return CompletableFuture.completedFuture(Done.done());
    }
    var drain = new UnreadRequestBodyDiscarder();
    boundedBody(request, context).runWith(drain.sink(), context.materializer());
    return drain.whenDrained();
  }

  /** Passes a body through, and discards the rest of it if the consumer cancels. */
  Source<ByteString, NotUsed> attachTo(Source<ByteString, ?> body) {
    return Source.fromGraph(
        GraphDSL.create(graph -> {
          var both = graph.add(Broadcast.<ByteString>create(2, /* eagerCancel= */ false));
          graph.from(graph.add(body)).viaFanOut(both).to(graph.add(sink()));
          return SourceShape.of(both.out(1));
        }));
  }

  /** Completes when the request has ended, or at most {@link #MAX_DELAY} from now. */
  CompletionStage<Done> whenDrained() {
    return ended.completeOnTimeout(Done.done(), MAX_DELAY.toMillis(), TimeUnit.MILLISECONDS);
  }

  private Sink<ByteString, NotUsed> sink() {
    return Sink.onComplete(_ -> ended.complete(Done.done()));
  }
}
