package io.sampo.extreme;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.sampo.contract.ReflectedServices;
import io.sampo.contract.SampoProcess;
import io.sampo.harness.GrpcClients;
import io.sampo.harness.Json;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** REST and gRPC connections to one process of the server. Thread-safe. */
final class Client implements AutoCloseable {
  /** Twice the server's default timeout for a search. */
  private static final int RESPONSE_TIMEOUT_SECONDS = 120;

  private static final Metadata.Key<String> RETRY_AFTER = GrpcClients.key("retry-after");

  private final URI url;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).executor(Runnable::run).build();
  private final ManagedChannel channel;

  Client(SampoProcess server) {
    url = server.url();
    channel = GrpcClients.channel(server.grpcPort());
  }

  Map<String, ServiceDescriptor> services() {
    return new ReflectedServices(channel).all();
  }

  /** Sends a request, and reads and drops the body of a successful response. */
  Outcome send(Request request) {
    return switch (request) {
      case Request.Rest rest -> exchange(rest, false);
      case Request.Grpc grpc -> call(grpc);
    };
  }

  /** Sends a request; the text of the outcome is the body of the response. */
  Outcome fetch(Request.Rest request) {
    return exchange(request, true);
  }

  /** Sends a request that must succeed, and returns its result. */
  JsonNode require(String method, String target, @Nullable Object body) {
    var request = new Request.Rest(method, target, body);
    var outcome = fetch(request);
    if (!outcome.succeeded()) {
      throw new IllegalStateException(outcome + " for " + request.describe());
    }
    return Json.parse(outcome.text()).path("result");
  }

  private Outcome exchange(Request.Rest request, boolean retainsBody) {
    var built =
        HttpRequest.newBuilder(URI.create(url + request.target))
            .header("Content-Type", "application/json")
            .method(request.method, BodyPublishers.ofByteArray(request.body))
            .build();
    var hasStatus = new AtomicBoolean();
    BodyHandler<String> body =
        head -> {
          hasStatus.set(true);
          return retainsBody || head.statusCode() != 200
              ? BodySubscribers.ofString(StandardCharsets.UTF_8)
              : BodySubscribers.replacing("");
        };
    try {
      var response = await(http.sendAsync(built, body));
      boolean hasRetryAfter = response.headers().firstValue(RETRY_AFTER.name()).isPresent();
      return Outcome.ofHttp(response.statusCode(), hasRetryAfter, response.body());
    } catch (ExecutionException | TimeoutException e) {
      return hasStatus.get() ? Outcome.truncated(e) : Outcome.noResponse(e);
    }
  }

  private Outcome call(Request.Grpc request) {
    try {
      var call = channel.newCall(GrpcClients.rawMethod(request.method), CallOptions.DEFAULT);
      await(ClientCalls.futureUnaryCall(call, request.message));
      return Outcome.ofGrpc(Status.OK, false);
    } catch (ExecutionException | TimeoutException e) {
      // A status with a cause comes from the transport, not from the server.
      return e.getCause() instanceof StatusRuntimeException error && error.getCause() == null
          ? Outcome.ofGrpc(error.getStatus(), hasRetryAfter(error.getTrailers()))
          : Outcome.noResponse(e);
    }
  }

  private static boolean hasRetryAfter(@Nullable Metadata trailers) {
    return trailers != null && trailers.containsKey(RETRY_AFTER);
  }

  private static <T> T await(Future<T> response) throws ExecutionException, TimeoutException {
    try {
      return response.get(RESPONSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ExecutionException(e);
    } finally {
      response.cancel(true);
    }
  }

  @Override
  public void close() {
    http.shutdownNow();
    channel.shutdownNow();
  }
}
