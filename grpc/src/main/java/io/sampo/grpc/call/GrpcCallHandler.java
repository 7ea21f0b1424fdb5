package io.sampo.grpc.call;

import io.sampo.cluster.api.access.Grant;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** The HTTP handler of one gRPC method. It reports errors as responses and never throws. */
sealed interface GrpcCallHandler permits UnaryCallHandler, StreamingCallHandler {
  CompletionStage<HttpResponse> handle(HttpRequest request, Grant grant);
}
