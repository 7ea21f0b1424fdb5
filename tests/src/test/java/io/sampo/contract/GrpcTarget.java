package io.sampo.contract;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.sampo.harness.GrpcClients;
import io.sampo.harness.Json;
import io.sampo.harness.Violation;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.commons.io.function.Uncheck;

/**
 * Replays oracle steps over gRPC, using only server reflection. Requests and responses use the
 * protobuf JSON mapping.
 */
public final class GrpcTarget implements OracleTarget {
  private static final long DEADLINE_SECONDS = 30;

  private final ManagedChannel channel;
  private final Map<String, ServiceDescriptor> services;

  /** Connects to a port on loopback. */
  public GrpcTarget(int port, ClientInterceptor... interceptors) {
    this(GrpcClients.channel(port, interceptors));
  }

  GrpcTarget(ManagedChannel channel) {
    this.channel = channel;
    services = new ReflectedServices(channel).all();
  }

  /** Returns the response to a serialized message, or throws its status. */
  byte[] send(String method, byte[] message) {
    var options = CallOptions.DEFAULT.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS);
    return ClientCalls.blockingUnaryCall(channel, GrpcClients.rawMethod(method), options, message);
  }

  private MethodDescriptor method(String service, String rpc) {
    return Objects.requireNonNull(services.get(service), service).findMethodByName(rpc);
  }

  @Override
  public OracleResponse send(OracleStep step) {
    return call(step.service(), step.rpc(), step.request());
  }

  public OracleResponse call(String service, String rpc, JsonNode request) {
    try {
      var bytes = send(service + "/" + rpc, parse(service, rpc, request).build().toByteArray());
      var type = method(service, rpc).getOutputType();
      var printer = JsonFormat.printer().preservingProtoFieldNames();
      var printed = Uncheck.get(() -> printer.print(DynamicMessage.parseFrom(type, bytes)));
      return new OracleResponse("OK", Json.parse(printed), Map.of());
    } catch (StatusRuntimeException e) {
      var body =
          Json.object("message", Objects.requireNonNullElse(e.getStatus().getDescription(), ""));
      return new OracleResponse(e.getStatus().getCode().name(), body, Map.of());
    }
  }

  DynamicMessage.Builder parse(String service, String rpc, JsonNode request) {
    var message = DynamicMessage.newBuilder(method(service, rpc).getInputType());
    Uncheck.run(() -> JsonFormat.parser().merge(request.toString(), message));
    return message;
  }

  @Override
  public void reset() {
    for (var collection : ask("List", Map.of()).path("collections")) {
      ask("Delete", Map.of("collection_name", collection.path("name").asText()));
    }
    for (var alias : ask("ListAliases", Map.of()).path("aliases")) {
      var delete = Map.of("delete_alias", Map.of("alias_name", alias.path("alias_name").asText()));
      ask("UpdateAliases", Map.of("actions", List.of(delete)));
    }
  }

  private JsonNode ask(String rpc, Map<String, ?> request) {
    var response = call("qdrant.Collections", rpc, Json.of(request));
    Violation.require(response.status().equals("OK"), rpc + " failed", "%s", response);
    return response.body();
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
