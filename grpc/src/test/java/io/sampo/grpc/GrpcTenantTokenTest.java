package io.sampo.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.auth0.jwt.JWT;
import com.auth0.jwt.algorithms.Algorithm;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.sampo.cluster.api.access.ApiKeyAuthenticator;
import io.sampo.cluster.api.access.ClientSecuritySettings;
import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.collections.CollectionsApi;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.requests.ResponseMetricsRecorder;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.ShardKeySelector;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Calls every gRPC method with a token that is bound to the shard key "acme". */
class GrpcTenantTokenTest {
  private static final ShardKey ACME = new ShardKey.Name("acme");
  private static final String WRITES = "Points/(Upsert|Update|Delete|Clear|Set|Overwrite).*";

  /** The allowed methods that do not touch points. {@code StorageRead} is not implemented. */
  private static final Set<String> METADATA =
      Set.of(
          "Qdrant/HealthCheck",
          "Health/Check",
          "Collections/Get",
          "Collections/List",
          "Collections/CollectionExists",
          "Collections/ListAliases",
          "Collections/ListCollectionAliases",
          "Collections/ListShardKeys");

  /** A valid request of each allowed method on points; {@code %s} takes a shard key selector. */
  private static final Map<String, String> POINTS = new TreeMap<>();

  static {
    var selected = "points_selector { filter {} } %s";
    var search = "vector: [1] limit: 1 %s";
    var recommend = "positive { num: 1 } limit: 1 %s";
    var discover = "target { single { id { num: 1 } } } limit: 1 %s";
    var groups = " group_by: 'g' group_size: 1";
    var point = "points { id { num: 1 } vectors { vector { dense { data: [1] } } } } %s";
    POINTS.put("Upsert", point);
    POINTS.put("UpdateVectors", point);
    POINTS.put("Delete", "points { filter {} } %s");
    POINTS.put("ClearPayload", "points { filter {} } %s");
    POINTS.put("DeleteVectors", "vectors { names: 'v' } " + selected);
    POINTS.put("SetPayload", selected);
    POINTS.put("OverwritePayload", selected);
    POINTS.put("DeletePayload", "keys: 'k' " + selected);
    POINTS.put("UpdateBatch", "operations { upsert { " + point + " } }");
    POINTS.put("Get", "ids { num: 1 } %s");
    POINTS.put("Scroll", "%s");
    POINTS.put("Count", "%s");
    POINTS.put("Facet", "key: 'k' %s");
    POINTS.put("Query", "%s");
    POINTS.put("QueryBatch", "query_points { collection_name: 'other' %s }");
    POINTS.put("QueryGroups", "%s" + groups);
    POINTS.put("Search", search);
    POINTS.put("SearchBatch", "search_points { collection_name: 'other' " + search + " }");
    POINTS.put("SearchGroups", search + groups);
    POINTS.put("Recommend", recommend);
    POINTS.put("RecommendBatch", "recommend_points { collection_name: 'other' " + recommend + " }");
    POINTS.put("RecommendGroups", recommend + groups);
    POINTS.put("Discover", discover);
    POINTS.put("DiscoverBatch", "discover_points { collection_name: 'other' " + discover + " }");
    POINTS.put("SearchMatrixPairs", "%s");
    POINTS.put("SearchMatrixOffsets", "%s");
  }

  private static ActorSystem<Void> system;
  private static ManagedChannel channel;

  @BeforeAll
  static void start() throws Exception {
    system = ActorSystem.create(Behaviors.empty(), "grpc-tenant-token-test");
    var keys = ApiKeyAuthenticator.of(List.of("full"), Optional.empty(), true);
    var security = ClientSecuritySettings.of(keys);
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
                    security),
                System::nanoTime,
                PartialNodeApi.of(
                    echoing(CollectionsApi.class),
                    echoing(PointsApi.class),
                    echoing(ClusterApi.class),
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

  @AfterAll
  static void stop() {
    channel.shutdownNow();
    system.terminate();
  }

  @Test
  void everyOtherMethodIsDenied() throws Exception {
    assertThat(methods().keySet()).containsAll(METADATA);
    for (var name : methods().keySet()) {
      if (name.startsWith("StorageRead/")) {
        assertThat(call(name, "")).as(name).startsWith("UNIMPLEMENTED");
      } else {
        boolean allowed =
            METADATA.contains(name) || POINTS.containsKey(name.replace("Points/", ""));
        assertThat(call(name, "").startsWith("PERMISSION_DENIED")).as(name).isEqualTo(!allowed);
        assertThat(call("kr", name, "").startsWith("PERMISSION_DENIED"))
            .as(name)
            .isEqualTo(!allowed || name.matches(WRITES));
      }
    }
  }

  @Test
  void everyMethodOnPointsIsRestrictedToTheKeyOfTheToken() throws Exception {
    var rival = "shard_key_selector { shard_keys { keyword: 'rival' } }";
    var fallback =
        "shard_key_selector { shard_keys { keyword: 'acme' } fallback { keyword: 'rival' } }";
    for (var request : POINTS.entrySet()) {
      var name = "Points/" + request.getKey();
      assertThat(call(name, request.getValue().formatted("")))
          .as(name)
          .contains("[c, ", new ShardKeySelector(List.of(ACME), null).toString());
      for (var selector : List.of(rival, fallback)) {
        assertThat(call(name, request.getValue().formatted(selector)))
            .as(name)
            .startsWith("PERMISSION_DENIED")
            .contains("shard key \"rival\"");
      }
    }
  }

  @Test
  void collectionInfoAndShardKeysCoverOnlyTheKeyOfTheToken() throws Exception {
    assertThat(call("Collections/Get", "")).contains("[c, [" + ACME + "]]");
    assertThat(call("Collections/ListShardKeys", "")).contains("acme").doesNotContain("rival");
  }

  /** Returns an API that lists two shard keys, and otherwise fails with its arguments as text. */
  private static <T> T echoing(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              if (method.getName().equals("shardKeys")) {
                return Optional.of(List.of(new ShardKey.Name("rival"), ACME));
              }
              throw new RejectedException(new Rejection.NotFound(Arrays.toString(arguments)));
            }));
  }

  /** Returns all methods by service and name, except the public {@code Watch}, which never ends. */
  private static Map<String, MethodDescriptor<?, ?>> methods() {
    var methods = new TreeMap<String, MethodDescriptor<?, ?>>();
    for (var service : GrpcServer.SERVICES) {
      service
          .getMethods()
          .forEach(
              method -> methods.put(method.getFullMethodName().replaceAll(".*\\.", ""), method));
    }
    methods.remove("Health/Watch");
    return methods;
  }

  private static String call(String name, String fields) throws TextFormat.ParseException {
    return call("krw", name, fields);
  }

  /** Calls a method on collection {@code c}, and returns its response or its status as text. */
  @SuppressWarnings("unchecked") // all requests and responses are protobuf messages
  private static String call(String level, String name, String fields)
      throws TextFormat.ParseException {
    var method = (MethodDescriptor<Message, Message>) Objects.requireNonNull(methods().get(name));
    var marshaller = (MethodDescriptor.PrototypeMarshaller<Message>) method.getRequestMarshaller();
    var request = Objects.requireNonNull(marshaller.getMessagePrototype()).newBuilderForType();
    var collection = request.getDescriptorForType().findFieldByName("collection_name");
    TextFormat.merge((collection == null ? "" : "collection_name: 'c' ") + fields, request);
    var entry = Map.of("collection", "c", "access", level, "shard_keys", List.of("acme"));
    var token = JWT.create().withClaim("access", List.of(entry)).sign(Algorithm.HMAC256("full"));
    var metadata = new Metadata();
    metadata.put(Metadata.Key.of("api-key", Metadata.ASCII_STRING_MARSHALLER), token);
    var authorized =
        ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(metadata));
    var options = CallOptions.DEFAULT.withDeadlineAfter(60, TimeUnit.SECONDS);
    try {
      return "OK " + ClientCalls.blockingUnaryCall(authorized, method, options, request.build());
    } catch (StatusRuntimeException e) {
      Status status = e.getStatus();
      return status.getCode() + " " + status.getDescription();
    }
  }
}
