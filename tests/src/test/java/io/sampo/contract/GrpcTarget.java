package io.sampo.contract;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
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
  private static final int MAX_RESPONSE_BYTES = 64 << 20;
  private static final long DEADLINE_SECONDS = 30;

  private final ManagedChannel channel;
  private final Map<String, ServiceDescriptor> services;

  public GrpcTarget(String host, int port, ClientInterceptor... interceptors) {
    channel =
        NettyChannelBuilder.forAddress(host, port)
            .usePlaintext()
            .intercept(interceptors)
            .maxInboundMessageSize(MAX_RESPONSE_BYTES)
            .build();
    services = new ReflectedServices(channel).all();
  }

  @Override
  public OracleResponse send(OracleStep step) {
    return call(step.service(), step.rpc(), step.request());
  }

  public OracleResponse call(String service, String rpc, JsonNode request) {
    var method = Objects.requireNonNull(services.get(service), service).findMethodByName(rpc);
    var message = DynamicMessage.newBuilder(method.getInputType());
    Uncheck.run(() -> JsonFormat.parser().merge(request.toString(), message));
    try {
      var response =
          ClientCalls.blockingUnaryCall(
              channel,
              MethodDescriptor.<DynamicMessage, DynamicMessage>newBuilder()
                  .setType(MethodDescriptor.MethodType.UNARY)
                  .setFullMethodName(service + "/" + rpc)
                  .setRequestMarshaller(
                      ProtoUtils.marshaller(
                          DynamicMessage.getDefaultInstance(method.getInputType())))
                  .setResponseMarshaller(
                      ProtoUtils.marshaller(
                          DynamicMessage.getDefaultInstance(method.getOutputType())))
                  .build(),
              CallOptions.DEFAULT.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS),
              message.build());
      var printed =
          Uncheck.get(() -> JsonFormat.printer().preservingProtoFieldNames().print(response));
      return new OracleResponse("OK", Json.parse(printed), Map.of());
    } catch (StatusRuntimeException e) {
      var text = Objects.requireNonNullElse(e.getStatus().getDescription(), "");
      return new OracleResponse(
          e.getStatus().getCode().name(), Json.of(Map.of("message", text)), Map.of());
    }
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
    if (!response.status().equals("OK")) {
      throw new Violation(rpc + " failed", response.toString());
    }
    return response.body();
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
