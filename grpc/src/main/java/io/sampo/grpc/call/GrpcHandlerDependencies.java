package io.sampo.grpc.call;

import io.sampo.cluster.api.access.ClientSecuritySettings;
import io.sampo.cluster.api.places.RequestPlaces;
import io.sampo.cluster.api.requests.ResponseMetricsRecorder;
import io.sampo.grpc.error.GrpcStatusMapper;
import io.sampo.storage.memory.MemoryBudget;
import java.util.ArrayList;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.grpc.scaladsl.headers.Status$minusMessage;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.util.ByteString;

/**
 * The settings and resources that all endpoints share.
 *
 * @param maxMessageBytes the request size limit, before and after decompression
 * @param clock a monotonic clock in nanoseconds
 * @param responses records the status and latency of each response
 * @param places bounds the unary calls in flight
 * @param memory the budget that calls reserve from
 */
public record GrpcHandlerDependencies(
    ActorSystem<?> system,
    ClientSecuritySettings security,
    int maxMessageBytes,
    LongSupplier clock,
    ResponseMetricsRecorder responses,
    RequestPlaces places,
    MemoryBudget memory) {

  static final String STATUS = "grpc-status";
  static final ContentType GRPC = ContentTypes.create(MediaTypes.applicationBinary("grpc", false));

  Materializer materializer() {
    return Materializer.matFromSystem(system);
  }

  /**
   * Returns the executor for decoding and mapping: the default dispatcher. Without an explicit
   * executor, a stage that wraps a Scala future would run on the JVM's common pool.
   */
  Executor executor() {
    return system.classicSystem().dispatcher();
  }

  /**
   * Builds a trailers-only error response. Pekko gRPC's helper is not used because it treats the
   * description as already percent-encoded, which corrupts any that contains a percent sign.
   */
  static HttpResponse errorResponse(Throwable failure) {
    var ending = GrpcStatusMapper.of(failure);
    var headers = new ArrayList<HttpHeader>();
    headers.add(RawHeader.create(STATUS, String.valueOf(ending.status().getCode().value())));
    if (ending.status().getDescription() != null) {
      headers.add(new Status$minusMessage(ending.status().getDescription()));
    }
    ending.metadata().forEach((name, value) -> headers.add(RawHeader.create(name, value)));
    return HttpResponse.create()
        .addHeaders(headers)
        .withEntity(HttpEntities.create(GRPC, ByteString.emptyByteString()));
  }

  /** Returns the gRPC status code of a response that {@link #errorResponse} built. */
  static int status(HttpResponse errorResponse) {
    return Integer.parseInt(errorResponse.getHeader(STATUS).orElseThrow().value());
  }

  CompletionStage<HttpResponse> notGrpc(HttpRequest request) {
    return UnreadRequestBodyDiscarder.discard(request, this)
        .thenApply(_ -> HttpResponse.create().withStatus(StatusCodes.UNSUPPORTED_MEDIA_TYPE));
  }
}
