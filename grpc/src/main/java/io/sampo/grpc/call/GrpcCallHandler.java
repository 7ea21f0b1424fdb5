package io.sampo.grpc.call;

import io.sampo.cluster.api.access.Grant;
import io.sampo.cluster.api.access.RequestAudit;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.jspecify.annotations.Nullable;

/** The HTTP handler of one gRPC method. It reports errors as responses and never throws. */
sealed interface GrpcCallHandler permits UnaryCallHandler, StreamingCallHandler {
  /** An authenticated client. {@code subject} is the {@code sub} claim of its token. */
  record Caller(Grant grant, RequestAudit audit, @Nullable String subject) {}

  GrpcMethod method();

  CompletionStage<HttpResponse> handle(HttpRequest request, Caller caller);
}
