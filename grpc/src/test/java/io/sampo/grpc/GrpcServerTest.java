package io.sampo.grpc;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Timestamp;
import com.google.protobuf.UnknownFieldSet;
import grpc.health.v1.HealthCheck.HealthCheckRequest;
import grpc.health.v1.HealthCheck.HealthCheckResponse.ServingStatus;
import grpc.health.v1.HealthGrpc;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.qdrant.client.grpc.Collections.CollectionClusterInfoRequest;
import io.qdrant.client.grpc.Collections.CollectionClusterInfoResponse;
import io.qdrant.client.grpc.Collections.CreateCollection;
import io.qdrant.client.grpc.Collections.DeleteShardKeyRequest;
import io.qdrant.client.grpc.Collections.Distance;
import io.qdrant.client.grpc.Collections.GetCollectionInfoRequest;
import io.qdrant.client.grpc.Collections.ReplicaState;
import io.qdrant.client.grpc.CollectionsGrpc;
import io.qdrant.client.grpc.Common;
import io.qdrant.client.grpc.JsonWithInt;
import io.qdrant.client.grpc.Points;
import io.qdrant.client.grpc.PointsGrpc;
import io.qdrant.client.grpc.QdrantGrpc;
import io.qdrant.client.grpc.QdrantOuterClass.HealthCheckReply;
import io.qdrant.client.grpc.SnapshotsGrpc;
import io.qdrant.client.grpc.SnapshotsService;
import io.qdrant.client.grpc.StorageReadGrpc;
import io.qdrant.client.grpc.StorageReadService.ListFilesRequest;
import io.sampo.cluster.api.access.ClientSecuritySettings;
import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.cluster.CollectionClusterInfo;
import io.sampo.cluster.api.cluster.CollectionClusterInfo.LocalShard;
import io.sampo.cluster.api.cluster.CollectionClusterInfo.RemoteShard;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.UpdateOptions;
import io.sampo.cluster.api.requests.ResponseMetricsRecorder;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the server through Qdrant's official client, with fakes behind the services. */
class GrpcServerTest {
  private static final int MAX_MESSAGE_BYTES = 40 << 20;
  private static final RecordedPoints POINTS = new RecordedPoints();
  private static final RecordedSnapshots SNAPSHOTS = new RecordedSnapshots();
  private static final NoCollections COLLECTIONS = new NoCollections();
  private static final ResponseMetricsRecorder RESPONSES =
      new ResponseMetricsRecorder(InstantSource.system());
  private static ActorSystem<Void> system;
  private static ManagedChannel channel;
  private static int port;
  private static volatile boolean ready = true;

  @BeforeAll
  static void start() throws Exception {
    system = ActorSystem.create(Behaviors.empty(), "grpc-server-test");
    ServerBinding binding =
        GrpcServer.start(
                system,
                new GrpcSettings(
                    "127.0.0.1",
                    0,
                    "title",
                    "1.19.0",
                    "0".repeat(40),
                    MAX_MESSAGE_BYTES,
                    GrpcSettings.DEFAULT_MAX_CALLS,
                    Duration.ZERO,
                    MemoryBudget.unlimited(),
                    ClientSecuritySettings.OPEN),
                System::nanoTime,
                PartialNodeApi.of(COLLECTIONS, POINTS, twoReplicas(), SNAPSHOTS),
                RESPONSES,
                () -> CompletableFuture.completedFuture(ready))
            .toCompletableFuture()
            .get(20, TimeUnit.SECONDS);
    port = binding.localAddress().getPort();
    channel =
        NettyChannelBuilder.forAddress("127.0.0.1", port)
            .usePlaintext()
            .maxInboundMessageSize(64 << 20)
            .build();
  }

  @AfterAll
  static void stop() {
    channel.shutdownNow();
    system.terminate();
  }

  @BeforeEach
  void forget() {
    POINTS.rejection = null;
    POINTS.records = List.of();
  }

  @Test
  void reportsTitleAndVersion() {
    assertHealthCheckSucceeds();
  }

  private static void assertHealthCheckSucceeds() {
    var reply =
        QdrantGrpc.newBlockingStub(channel)
            .healthCheck(
                io.qdrant.client.grpc.QdrantOuterClass.HealthCheckRequest.newBuilder().build());
    assertThat(reply)
        .isEqualTo(
            HealthCheckReply.newBuilder()
                .setTitle("title")
                .setVersion("1.19.0")
                .setCommit("0".repeat(40))
                .build());
  }

  @Test
  void reportsServingForTheServerAndEachService() {
    var health = HealthGrpc.newBlockingStub(channel);
    assertThat(health.check(HealthCheckRequest.getDefaultInstance()).getStatus())
        .isEqualTo(ServingStatus.SERVING);
    assertThat(
            health
                .check(HealthCheckRequest.newBuilder().setService("qdrant.Points").build())
                .getStatus())
        .isEqualTo(ServingStatus.SERVING);
    var unknown = HealthCheckRequest.newBuilder().setService("nobody").build();
    assertThat(failure(() -> health.check(unknown)).getStatus().getCode())
        .isEqualTo(Status.Code.NOT_FOUND);
  }

  @Test
  void isNotServingWhileTheNodeIsUnreadyAndTellsWatchersOfTheChange() {
    var health =
        io.grpc.health.v1.HealthGrpc.newBlockingStub(channel)
            .withDeadlineAfter(30, TimeUnit.SECONDS);
    var request = io.grpc.health.v1.HealthCheckRequest.getDefaultInstance();
    ready = false;
    try {
      var statuses = health.watch(request);
      assertThat(health.check(request).getStatus().name()).isEqualTo("NOT_SERVING");
      assertThat(statuses.next().getStatus().name()).isEqualTo("NOT_SERVING");

      ready = true;

      assertThat(statuses.next().getStatus().name()).isEqualTo("SERVING");
    } finally {
      ready = true;
    }
  }

  @Test
  void watchSurvivesARequestThatEndsAfterItsMessage() throws Exception {
    var statuses = new LinkedBlockingQueue<io.grpc.health.v1.HealthCheckResponse>();
    var method =
        io.grpc.health.v1.HealthGrpc.getWatchMethod().toBuilder()
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .build();
    var call = channel.newCall(method, CallOptions.DEFAULT);
    var requests = ClientCalls.asyncBidiStreamingCall(call, into(statuses));
    requests.onNext(io.grpc.health.v1.HealthCheckRequest.getDefaultInstance());
    // A round trip, so that the message arrives before the end of the request.
    assertHealthCheckSucceeds();
    requests.onCompleted();

    assertThat(statuses.poll(20, TimeUnit.SECONDS)).isNotNull();
    call.cancel("done", null);
  }

  @Test
  void watchSendsTheCurrentStatus() {
    // The Qdrant client's health stub has no Watch, so this uses the one of grpc-services.
    Iterator<io.grpc.health.v1.HealthCheckResponse> statuses =
        io.grpc.health.v1.HealthGrpc.newBlockingStub(channel)
            .withDeadlineAfter(Duration.ofSeconds(20))
            .watch(io.grpc.health.v1.HealthCheckRequest.getDefaultInstance());
    assertThat(statuses.next().getStatus())
        .isEqualTo(io.grpc.health.v1.HealthCheckResponse.ServingStatus.SERVING);
  }

  @ParameterizedTest
  @ValueSource(strings = {"identity", "gzip"})
  void streamsAcceptAFewKibAfterDecompression(String encoding) {
    var request =
        io.grpc.health.v1.HealthCheckRequest.newBuilder().setService("x".repeat(100_000)).build();
    var health = io.grpc.health.v1.HealthGrpc.newBlockingStub(channel).withCompression(encoding);

    assertThatThrownBy(() -> health.watch(request).next())
        .hasMessageContainingAll("RESOURCE_EXHAUSTED", "4096 bytes");
  }

  /** The requests are larger than a stream's flow control window, and together the connection's. */
  @ParameterizedTest
  @CsvSource({
    "grpc.health.v1.Health/Watch, RESOURCE_EXHAUSTED",
    "grpc.health.v1.Health/Check, RESOURCE_EXHAUSTED",
    "grpc.reflection.v1.ServerReflection/ServerReflectionInfo, RESOURCE_EXHAUSTED",
    "qdrant.Points/Guess, UNIMPLEMENTED"
  })
  void clientThatIsStillSendingReceivesTheStatus(String name, Status.Code expected) {
    var method = PointsGrpc.getCountMethod().toBuilder().setFullMethodName(name).build();
    var request = Points.CountPoints.newBuilder().setCollectionName("x".repeat(1 << 20)).build();
    var options = CallOptions.DEFAULT.withDeadlineAfter(Duration.ofMinutes(1));
    for (int i = 0; i < 12; i++) {
      var failure = failure(() -> ClientCalls.blockingUnaryCall(channel, method, options, request));
      assertThat(failure.getStatus().getCode()).as(failure.getMessage()).isEqualTo(expected);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "grpc.health.v1.Health/Watch, RESOURCE_EXHAUSTED",
    "qdrant.Points/Guess, UNIMPLEMENTED"
  })
  void clientThatNeverEndsItsRequestReceivesTheStatus(String name, Status.Code expected) {
    var method =
        PointsGrpc.getCountMethod().toBuilder()
            .setFullMethodName(name)
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .build();
    var call =
        ClientCalls.blockingBidiStreamingCall(
            channel, method, CallOptions.DEFAULT.withDeadlineAfter(Duration.ofMinutes(1)));

    assertThatThrownBy(
            () -> {
              call.write(
                  Points.CountPoints.newBuilder().setCollectionName("x".repeat(5000)).build());
              call.read();
            })
        .hasMessageStartingWith(expected.name());
  }

  @Test
  void listsItsServicesInBothVersionsOfReflection() throws Exception {
    var names =
        List.of(
            "qdrant.Collections",
            "qdrant.Points",
            "qdrant.Snapshots",
            "qdrant.Qdrant",
            "qdrant.StorageRead",
            "grpc.health.v1.Health");
    var v1 = reflect(ServerReflectionRequest.newBuilder().setListServices("*").build());
    assertThat(v1.getListServicesResponse().getServiceList())
        .extracting(service -> service.getName())
        .containsExactlyElementsOf(names);

    var responses = new LinkedBlockingQueue<io.grpc.reflection.v1alpha.ServerReflectionResponse>();
    var alpha =
        io.grpc.reflection.v1alpha.ServerReflectionGrpc.newStub(channel)
            .serverReflectionInfo(into(responses));
    alpha.onNext(
        io.grpc.reflection.v1alpha.ServerReflectionRequest.newBuilder()
            .setHost("somewhere")
            .setListServices("*")
            .build());
    var response = requireNonNull(responses.poll(20, TimeUnit.SECONDS));
    alpha.onCompleted();
    assertThat(response.getListServicesResponse().getServiceList())
        .extracting(service -> service.getName())
        .containsExactlyElementsOf(names);
    assertThat(response.getValidHost()).isEqualTo("somewhere");
    assertThat(response.getOriginalRequest().getListServices()).isEqualTo("*");
  }

  @Test
  void reflectsFilesBySymbolAndByNameAsOfTheServedVersion() throws Exception {
    var bySymbol =
        reflect(
            ServerReflectionRequest.newBuilder()
                .setFileContainingSymbol("qdrant.Points.Upsert")
                .build());
    var service = file(bySymbol);
    assertThat(service.getServiceList()).extracting("name").containsExactly("Points");
    for (String name : service.getDependencyList()) {
      var byName =
          file(reflect(ServerReflectionRequest.newBuilder().setFileByFilename(name).build()));
      assertThat(byName.getName()).isEqualTo(name);
    }
    var common =
        file(
            reflect(
                ServerReflectionRequest.newBuilder()
                    .setFileContainingSymbol("qdrant.Condition")
                    .build()));
    assertThat(common.getMessageTypeList()).extracting("name").contains("SliceCondition");
  }

  @Test
  void reflectionReportsUnknownSymbolsAsNotFound() throws Exception {
    var response =
        reflect(ServerReflectionRequest.newBuilder().setFileContainingSymbol("no.Such").build());
    assertThat(response.getErrorResponse().getErrorCode()).isEqualTo(Status.Code.NOT_FOUND.value());
  }

  @Test
  void mapsAnUpsertWithoutLoss() {
    var upsert =
        Points.UpsertPoints.newBuilder()
            .setCollectionName("c")
            .setWait(true)
            .addPoints(
                point(Common.PointId.newBuilder().setNum(-1).build(), 0.5f, -2)
                    .putPayload("n", JsonWithInt.Value.newBuilder().setIntegerValue(3).build())
                    .putPayload("f", JsonWithInt.Value.newBuilder().setDoubleValue(3).build()))
            .build();
    var response = PointsGrpc.newBlockingStub(channel).upsert(upsert);
    assertThat(response.getResult().getOperationId()).isEqualTo(7);
    assertThat(response.getResult().getStatus()).isEqualTo(Points.UpdateStatus.Completed);
    assertThat(response.hasUsage()).isTrue();
    assertThat(response.getTime()).isBetween(0.0, 60.0);
    var point = requireNonNull((UpdateRequest.Upsert) POINTS.request).points().getFirst();
    assertThat(point.id()).isEqualTo(PointId.num(-1));
    assertThat(requireNonNull((VectorValue.Dense) point.vectors().get("")).values())
        .containsExactly(0.5f, -2);
    assertThat(Payloads.decode(point.payload())).isEqualTo(Map.of("n", 3L, "f", 3.0));
  }

  @Test
  void countsResponsesByMethodStatusAndCollection() {
    var method = "/qdrant.Points/Upsert";
    var points = PointsGrpc.newBlockingStub(channel);
    long good = count(method, Status.Code.OK);
    long bad = count(method, Status.Code.INVALID_ARGUMENT);

    points.upsert(Points.UpsertPoints.newBuilder().setCollectionName("counted").build());
    failure(() -> points.upsert(Points.UpsertPoints.getDefaultInstance())); // names no collection

    assertThat(count(method, Status.Code.OK)).isEqualTo(good + 1);
    assertThat(count(method, Status.Code.INVALID_ARGUMENT)).isEqualTo(bad + 1);
    assertThat(RESPONSES.responses(_ -> true).of(method, Status.Code.OK.value(), "counted").count())
        .isEqualTo(1);
  }

  private static long count(String method, Status.Code status) {
    return RESPONSES.responses(_ -> true).of(method, status.value()).count();
  }

  @Test
  void takesThirtyTwoMegabytesOfPointsInOneCall() {
    var upsert = Points.UpsertPoints.newBuilder().setCollectionName("c");
    float[] vector = new float[128];
    for (int i = 0; i < 60_000; i++) {
      upsert.addPoints(point(Common.PointId.newBuilder().setNum(i).build(), vector));
    }
    PointsGrpc.newBlockingStub(channel).upsert(upsert.build());
    assertThat(requireNonNull((UpdateRequest.Upsert) POINTS.request).points()).hasSize(60_000);
  }

  @Test
  void rejectsOversizedMessagesAndKeepsServing() {
    var tooLarge =
        Points.UpsertPoints.newBuilder()
            .setCollectionName("c")
            .addPoints(
                Points.PointStruct.newBuilder()
                    .putPayload(
                        "k",
                        JsonWithInt.Value.newBuilder()
                            .setStringValue("x".repeat(MAX_MESSAGE_BYTES))
                            .build()))
            .build();
    var points = PointsGrpc.newBlockingStub(channel);
    assertThat(failure(() -> points.upsert(tooLarge)).getStatus().getCode())
        .isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(failure(() -> points.withCompression("gzip").upsert(tooLarge)).getStatus().getCode())
        .isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    assertHealthCheckSucceeds();
  }

  @Test
  void speaksGzipBothWays() {
    var payload = Payloads.encode(Map.of("k", "x".repeat(100_000)));
    POINTS.records = List.of(new PointRecord(PointId.num(1), payload, null, null, null));
    var encodings = new ArrayList<String>();
    var response =
        PointsGrpc.newBlockingStub(channel)
            .withCompression("gzip")
            .withInterceptors(new HeaderRecorder(encodings))
            .get(
                Points.GetPoints.newBuilder()
                    .setCollectionName("c")
                    .addIds(Common.PointId.newBuilder().setNum(1))
                    .build());
    assertThat(response.getResult(0).getPayloadOrThrow("k").getStringValue()).hasSize(100_000);
    assertThat(encodings).containsExactly("gzip");
  }

  @Test
  void returnsDenseVectorsInBothFields() {
    POINTS.records =
        List.of(
            new PointRecord(
                PointId.num(1),
                null,
                Map.of("", new VectorValue.Dense(new float[] {1, 2})),
                null,
                null),
            new PointRecord(PointId.num(2), null, Map.of(), null, null));
    var response =
        PointsGrpc.newBlockingStub(channel)
            .get(Points.GetPoints.newBuilder().setCollectionName("c").build());
    var vector = response.getResult(0).getVectors().getVector();
    assertThat(vector.getDense().getDataList()).containsExactly(1f, 2f);
    @SuppressWarnings("deprecation") // the field of older clients
    var old = vector.getDataList();
    assertThat(old).containsExactly(1f, 2f);
    assertThat(response.getResult(1).getVectors().hasVectors()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "java-client/1.16.0 java/25, true",
    "java-client/1.18.3 java/25, false",
    "go-client/1.9.0, true",
    "something/1.2.3, false"
  })
  void returnsLargeVectorsOnlyInTheFieldThatTheClientReads(String agent, boolean flat) {
    int dimension = 65_536;
    var vectors = Map.<String, VectorValue>of("", new VectorValue.Dense(new float[dimension]));
    var points = new ArrayList<PointRecord>();
    for (int i = 0; i < 15; i++) {
      points.add(new PointRecord(PointId.num(i), null, vectors, null, null));
    }
    POINTS.records = points;
    var usual =
        NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().userAgent(agent).build();
    try {
      var scroll = Points.ScrollPoints.newBuilder().setCollectionName("c").build();
      var vector =
          PointsGrpc.newBlockingStub(usual).scroll(scroll).getResult(14).getVectors().getVector();
      assertThat(vector.getDense().getDataCount()).isEqualTo(flat ? 0 : dimension);
      @SuppressWarnings("deprecation") // the field of older clients
      int old = vector.getDataCount();
      assertThat(old).isEqualTo(flat ? dimension : 0);
    } finally {
      usual.shutdownNow();
    }
  }

  @Test
  void passesOnTheAffinity() {
    var metadata = new Metadata();
    metadata.put(
        Metadata.Key.of("x-qdrant-route-affinity", Metadata.ASCII_STRING_MARSHALLER), "session 5");
    PointsGrpc.newBlockingStub(channel)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata))
        .scroll(Points.ScrollPoints.newBuilder().setCollectionName("c").build());
    assertThat(requireNonNull((ReadOptions) POINTS.options).context().headers().affinity())
        .isEqualTo("session 5");
  }

  @Test
  void updatePassesOnItsMetadataAndReportsChangedPoints() throws Exception {
    var metadata = new Metadata();
    metadata.put(Metadata.Key.of("idempotency-key", Metadata.ASCII_STRING_MARSHALLER), "k-1");
    metadata.put(Metadata.Key.of("sampo-require-change", Metadata.ASCII_STRING_MARSHALLER), "true");
    var stub =
        PointsGrpc.newBlockingStub(channel)
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata));
    var delete = Points.DeletePoints.newBuilder().setCollectionName("c");
    delete.getPointsBuilder().getFilterBuilder();

    POINTS.changed = 3L;
    var counted = UnknownFieldSet.parseFrom(stub.delete(delete.build()).getResult().toByteString());
    POINTS.changed = null;
    var plain = UnknownFieldSet.parseFrom(stub.delete(delete.build()).getResult().toByteString());

    assertThat(counted.getField(1000).getVarintList()).containsExactly(3L);
    assertThat(plain.hasField(1000)).isFalse();
    assertThat(requireNonNull((UpdateOptions) POINTS.options))
        .returns("k-1", UpdateOptions::idempotencyKey)
        .returns(true, options -> options.context().headers().requiresChange());
  }

  /** Each official client holds three connections open, even when idle. */
  @Test
  void acceptsClientsBesideManyIdleConnections() throws Exception {
    var idle = new ArrayList<Socket>();
    var late = NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    try {
      for (int i = 0; i < 1100; i++) {
        idle.add(new Socket(InetAddress.getLoopbackAddress(), port));
      }
      var reply =
          QdrantGrpc.newBlockingStub(late)
              .withDeadlineAfter(Duration.ofSeconds(20))
              .healthCheck(
                  io.qdrant.client.grpc.QdrantOuterClass.HealthCheckRequest.getDefaultInstance());
      assertThat(reply.getTitle()).isEqualTo("title");
    } finally {
      late.shutdownNow();
      for (var socket : idle) {
        socket.close();
      }
    }
  }

  /** JWTs can be long, and Pekko closes the whole connection if a header exceeds its limit. */
  @ParameterizedTest
  @ValueSource(ints = {10_000, 60_000})
  void takesLongMetadata(int length) {
    var metadata = new Metadata();
    metadata.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "x".repeat(length));
    assertThat(
            PointsGrpc.newBlockingStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata))
                .withDeadlineAfter(Duration.ofSeconds(20))
                .scroll(Points.ScrollPoints.newBuilder().setCollectionName("c").build())
                .getResultCount())
        .isZero();
  }

  @Test
  void passesOnTheDeadlineWhereItIsShorterThanTheTimeout() {
    var scroll = Points.ScrollPoints.newBuilder().setCollectionName("c").setTimeout(90).build();
    PointsGrpc.newBlockingStub(channel).withDeadlineAfter(Duration.ofSeconds(30)).scroll(scroll);
    assertThat(requireNonNull((ReadOptions) POINTS.options).timeout())
        .isBetween(Duration.ofSeconds(1), Duration.ofSeconds(30));
    PointsGrpc.newBlockingStub(channel).scroll(scroll);
    assertThat(requireNonNull((ReadOptions) POINTS.options).timeout())
        .isEqualTo(Duration.ofSeconds(90));
  }

  @Test
  void rejectsWithCodeTextAndMetadata() {
    POINTS.rejection = new Rejection.RateLimited("Wörte √ 100 %", Duration.ofMillis(1_200));
    var failure =
        failure(() ->
            PointsGrpc.newBlockingStub(channel)
                .count(Points.CountPoints.newBuilder().setCollectionName("c").build()));
    assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    assertThat(failure.getStatus().getDescription())
        .isEqualTo("Rate limiting exceeded: Wörte √ 100 %");
    assertThat(
            requireNonNull(failure.getTrailers())
                .get(Metadata.Key.of("retry-after", Metadata.ASCII_STRING_MARSHALLER)))
        .isEqualTo("2");
  }

  @Test
  void returnsCollectionClusterInfo() throws Exception {
    var request = CollectionClusterInfoRequest.newBuilder().setCollectionName("c").build();
    var info = CollectionsGrpc.newBlockingStub(channel).collectionClusterInfo(request);
    var expected = CollectionClusterInfoResponse.newBuilder().setPeerId(1L << 52).setShardCount(1);
    expected.addLocalShardsBuilder().setPointsCount(38).setState(ReplicaState.Active);
    expected.addRemoteShardsBuilder().setPeerId(7).setState(ReplicaState.ManualRecovery);
    assertThat(info.toBuilder().clearTime().build()).isEqualTo(expected.build());
    assertThat(info.getTime()).isPositive();
  }

  private static ClusterApi twoReplicas() {
    var cluster =
        new CollectionClusterInfo(
            new PeerId(1L << 52),
            1,
            List.of(new LocalShard(0, null, 38, io.sampo.shard.model.ReplicaState.ACTIVE)),
            List.of(
                new RemoteShard(
                    0, null, new PeerId(7), io.sampo.shard.model.ReplicaState.MANUAL_RECOVERY)),
            List.of(),
            Map.of(),
            null,
            null);
    return (ClusterApi)
        Proxy.newProxyInstance(
            ClusterApi.class.getClassLoader(),
            new Class<?>[] {ClusterApi.class},
            (_, method, _) ->
                switch (method.getName()) {
                  case "status" -> Optional.empty();
                  case "collection" -> CompletableFuture.completedFuture(cluster);
                  default -> throw new UnsupportedOperationException(method.getName());
                });
  }

  @Test
  void unimplementedMethodsAreNamedInTheError() {
    var collections = CollectionsGrpc.newBlockingStub(channel);
    var files = StorageReadGrpc.newBlockingStub(channel);
    var list = ListFilesRequest.getDefaultInstance();
    assertThat(failure(() -> files.listFiles(list)).getStatus())
        .satisfies(status -> {
          assertThat(status.getCode()).isEqualTo(Status.Code.UNIMPLEMENTED);
          assertThat(status.getDescription())
              .isEqualTo(
                  "Not implemented: qdrant.StorageRead/ListFiles is not available in this"
                      + " version of Sampo");
        });
    var shardKey = DeleteShardKeyRequest.newBuilder().setCollectionName("c").build();
    assertThat(failure(() -> collections.deleteShardKey(shardKey)).getStatus().getDescription())
        .isEqualTo("Qdrant is running in standalone mode");
  }

  @Test
  void createsListsAndDeletesSnapshots() {
    var snapshots = SnapshotsGrpc.newBlockingStub(channel);

    var made =
        snapshots.create(
            SnapshotsService.CreateSnapshotRequest.newBuilder().setCollectionName("c").build());
    var listed =
        snapshots.list(
            SnapshotsService.ListSnapshotsRequest.newBuilder().setCollectionName("c").build());
    snapshots.delete(
        SnapshotsService.DeleteSnapshotRequest.newBuilder()
            .setCollectionName("c")
            .setSnapshotName("old")
            .build());
    snapshots.createFull(SnapshotsService.CreateFullSnapshotRequest.getDefaultInstance());

    assertThat(made.getSnapshotDescription())
        .isEqualTo(
            SnapshotsService.SnapshotDescription.newBuilder()
                .setName("one.snapshot")
                .setCreationTime(Timestamp.newBuilder().setSeconds(86_401))
                .setSize(7)
                .setChecksum("ab")
                .build());
    assertThat(listed.getSnapshotDescriptionsList()).containsExactly(made.getSnapshotDescription());
    assertThat(SNAPSHOTS.asked())
        .containsExactly(
            "create OfCollection[collection=c]",
            "list OfCollection[collection=c]",
            "delete OfCollection[collection=c] old",
            "create OfNode[]");
  }

  @Test
  void unknownMethodIsUnimplemented() {
    var unknown =
        MethodDescriptor.newBuilder(
                PointsGrpc.getCountMethod().getRequestMarshaller(),
                PointsGrpc.getCountMethod().getResponseMarshaller())
            .setFullMethodName("qdrant.Points/Guess")
            .setType(MethodDescriptor.MethodType.UNARY)
            .build();
    var failure =
        failure(() ->
            ClientCalls.blockingUnaryCall(
                channel, unknown, CallOptions.DEFAULT, Points.CountPoints.getDefaultInstance()));
    assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.UNIMPLEMENTED);
    assertThat(failure.getStatus().getDescription()).contains("/qdrant.Points/Guess");
  }

  @Test
  void notFoundAndValidationErrorsMatchQdrant() {
    var collections = CollectionsGrpc.newBlockingStub(channel);
    var get = GetCollectionInfoRequest.newBuilder().setCollectionName("nope").build();
    assertThat(failure(() -> collections.get(get)).getStatus())
        .extracting(Status::getCode, Status::getDescription)
        .containsExactly(Status.Code.NOT_FOUND, "Not found: Collection `nope` doesn't exist!");
    var create = CreateCollection.newBuilder().setCollectionName("a/b").setShardNumber(0);
    create.getVectorsConfigBuilder().getParamsBuilder().setSize(4).setDistance(Distance.Dot);
    assertThat(failure(() -> collections.create(create.build())).getStatus())
        .extracting(Status::getCode, Status::getDescription)
        .containsExactly(
            Status.Code.INVALID_ARGUMENT,
            "Validation error in body: [collection_name: collection name cannot contain \"/\" char;"
                + " shard_number: value 0 invalid, must be 1 or larger]");
  }

  private static Points.PointStruct.Builder point(Common.PointId id, float... vector) {
    var result = Points.PointStruct.newBuilder().setId(id);
    var dense = result.getVectorsBuilder().getVectorBuilder().getDenseBuilder();
    for (float value : vector) {
      dense.addData(value);
    }
    return result;
  }

  private static StatusRuntimeException failure(
      org.assertj.core.api.ThrowableAssert.ThrowingCallable call) {
    var failure = catchThrowableOfType(StatusRuntimeException.class, call);
    assertThat(failure).as("the call did not fail").isNotNull();
    return failure;
  }

  private static FileDescriptorProto file(ServerReflectionResponse response) throws Exception {
    return FileDescriptorProto.parseFrom(
        response.getFileDescriptorResponse().getFileDescriptorProto(0));
  }

  private static ServerReflectionResponse reflect(ServerReflectionRequest request)
      throws InterruptedException {
    var responses = new LinkedBlockingQueue<ServerReflectionResponse>();
    var requests = ServerReflectionGrpc.newStub(channel).serverReflectionInfo(into(responses));
    requests.onNext(request);
    var response = requireNonNull(responses.poll(20, TimeUnit.SECONDS));
    requests.onCompleted();
    return response;
  }

  private static <A> StreamObserver<A> into(BlockingQueue<A> responses) {
    return new StreamObserver<>() {
      @Override
      public void onNext(A response) {
        responses.add(response);
      }

      @Override
      public void onError(Throwable failure) {}

      @Override
      public void onCompleted() {}
    };
  }
}
