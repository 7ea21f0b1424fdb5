package io.sampo.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.sampo.cluster.api.access.ApiKeyAuthenticator;
import io.sampo.cluster.api.access.ClientSecuritySettings;
import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.requests.ResponseMetricsRecorder;
import io.sampo.storage.memory.MemoryBudget;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks the authentication and authorization of every gRPC method. */
class GrpcAccessTest {
  private static final String WATCH = "grpc.health.v1.Health/Watch";
  private static final Set<String> OPEN =
      Set.of("qdrant.Qdrant/HealthCheck", "grpc.health.v1.Health/Check", WATCH);

  /** Matches the read-only methods. */
  private static final Pattern READS =
      Pattern.compile(
          "qdrant\\.StorageRead/.*|qdrant\\.(Points|Collections|Snapshots)/(Get|Scroll|Count|Facet"
              + "|(Search|Query|Recommend|Discover|List).*|CollectionExists|CollectionClusterInfo)");

  /** A marshaller that sends raw bytes as any request type. */
  private static final MethodDescriptor.Marshaller<byte[]> BYTES =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] message) {
          return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream stream) {
          return new byte[0];
        }
      };

  private static ActorSystem<Void> system;
  private static ManagedChannel channel;

  @BeforeAll
  static void start() throws Exception {
    system = ActorSystem.create(Behaviors.empty(), "grpc-access-test");
    var keys = ApiKeyAuthenticator.of(List.of("full"), Optional.of("reader"), false);
    var binding =
        GrpcServer.start(
                system,
                new GrpcSettings(
                    "127.0.0.1",
                    0,
                    "t",
                    "1",
                    "a",
                    1 << 20,
                    GrpcSettings.DEFAULT_MAX_CALLS,
                    Duration.ZERO,
                    MemoryBudget.unlimited(),
                    ClientSecuritySettings.of(keys)),
                System::nanoTime,
                PartialNodeApi.of(
                    new NoCollections(),
                    new RecordedPoints(),
                    noCluster(),
                    new RecordedSnapshots()),
                new ResponseMetricsRecorder(InstantSource.system()),
                () -> CompletableFuture.completedFuture(true))
            .toCompletableFuture()
            .get(20, TimeUnit.SECONDS);
    channel =
        NettyChannelBuilder.forAddress("127.0.0.1", binding.localAddress().getPort())
            .usePlaintext()
            .build();
  }

  private static ClusterApi noCluster() {
    return (ClusterApi)
        Proxy.newProxyInstance(
            ClusterApi.class.getClassLoader(),
            new Class<?>[] {ClusterApi.class},
            (_, method, _) -> {
              throw new UnsupportedOperationException(method.getName());
            });
  }

  @AfterAll
  static void stop() {
    channel.shutdownNow();
    system.terminate();
  }

  @Test
  void everyMethodRequiresTheRightKey() {
    var names = new ArrayList<String>();
    for (var service : GrpcServer.SERVICES) {
      for (var method : service.getMethods()) {
        var name = method.getFullMethodName();
        names.add(name);
        boolean open = OPEN.contains(name);
        boolean reads = open || READS.matcher(name).matches();

        assertThat(call(name, null).getCode() == Status.Code.UNAUTHENTICATED)
            .as(name)
            .isEqualTo(!open);
        assertThat(call(name, "guess").getCode() == Status.Code.UNAUTHENTICATED)
            .as(name)
            .isEqualTo(!open);
        var reader = call(name, "reader");
        assertThat(reader.getCode()).as(name).isNotEqualTo(Status.Code.UNAUTHENTICATED);
        assertThat(reader.getCode() == Status.Code.PERMISSION_DENIED).as(name).isEqualTo(!reads);
        assertThat(call(name, "full").getCode())
            .as(name)
            .isNotIn(Status.Code.UNAUTHENTICATED, Status.Code.PERMISSION_DENIED);
      }
    }
    assertThat(names).containsAll(OPEN).hasSizeGreaterThan(50);
  }

  @Test
  void authErrorsMatchQdrant() {
    assertThat(call("qdrant.Points/Count", null).getDescription())
        .isEqualTo("Must provide an API key or an Authorization bearer token");
    assertThat(call("qdrant.Points/Count", "guess").getDescription())
        .isEqualTo("Invalid API key or JWT");
    assertThat(call("qdrant.Points/Upsert", "reader").getDescription())
        .isEqualTo("Forbidden: Global manage access is required");
    assertThat(call("qdrant.Points/Guess", null).getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
    assertThat(call("qdrant.Points/Guess", "reader").getCode())
        .isEqualTo(Status.Code.UNIMPLEMENTED);
    assertThat(call(ServerReflectionGrpc.SERVICE_NAME + "/ServerReflectionInfo", null).getCode())
        .isEqualTo(Status.Code.UNAUTHENTICATED);
  }

  private static Status call(String name, @Nullable String key) {
    var method =
        MethodDescriptor.newBuilder(BYTES, BYTES)
            .setFullMethodName(name)
            .setType(MethodDescriptor.MethodType.UNARY)
            .build();
    var metadata = new Metadata();
    if (key != null) {
      metadata.put(
          Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + key);
    }
    var intercepted =
        io.grpc.ClientInterceptors.intercept(
            channel, MetadataUtils.newAttachHeadersInterceptor(metadata));
    try {
      ClientCalls.blockingUnaryCall(
          intercepted,
          method,
          CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS),
          // A valid Watch never ends, so it gets a malformed request.
          new byte[name.equals(WATCH) ? 1 : 0]);
      return Status.OK;
    } catch (StatusRuntimeException e) {
      return e.getStatus();
    }
  }
}
