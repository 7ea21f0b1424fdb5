package io.sampo.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.qdrant.client.grpc.JsonWithInt;
import io.qdrant.client.grpc.Points;
import io.qdrant.client.grpc.PointsGrpc;
import io.qdrant.client.grpc.QdrantGrpc;
import io.qdrant.client.grpc.QdrantOuterClass;
import io.sampo.cluster.api.access.ClientSecuritySettings;
import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.requests.ResponseMetricsRecorder;
import io.sampo.proto.HealthCheck.HealthCheckRequest;
import io.sampo.proto.HealthGrpc;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.UpdateResult;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks the limits on concurrent calls and on memory. */
class GrpcLoadTest {
  private static final int MAX_CALLS = 3;
  private static final int MAX_MESSAGE_BYTES = 1 << 20;
  private static final int TIMEOUT_SECONDS = 20;

  private static final ActorSystem<Void> SYSTEM =
      ActorSystem.create(Behaviors.empty(), "grpc-load-test");

  private MemoryBudget memory = new MemoryBudget(7 << 20, Duration.ZERO);

  /** The pending results of updates, which the test completes. */
  private final LinkedBlockingQueue<CompletableFuture<UpdateResult>> waiting =
      new LinkedBlockingQueue<>();

  private ManagedChannel channel = NettyChannelBuilder.forTarget("nobody").build();

  @BeforeEach
  void start() throws Exception {
    var binding =
        GrpcServer.start(
                SYSTEM,
                new GrpcSettings(
                    "127.0.0.1",
                    0,
                    "t",
                    "1",
                    "a",
                    MAX_MESSAGE_BYTES,
                    MAX_CALLS,
                    Duration.ZERO,
                    memory,
                    ClientSecuritySettings.OPEN),
                System::nanoTime,
                PartialNodeApi.of(
                    new NoCollections(),
                    fake(PointsApi.class),
                    fake(ClusterApi.class),
                    new RecordedSnapshots()),
                new ResponseMetricsRecorder(InstantSource.system()),
                () -> CompletableFuture.completedFuture(true))
            .toCompletableFuture()
            .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    channel.shutdownNow();
    channel =
        NettyChannelBuilder.forAddress("127.0.0.1", binding.localAddress().getPort())
            .usePlaintext()
            .build();
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
  }

  @AfterAll
  static void stopServers() {
    SYSTEM.terminate();
  }

  private <T> T fake(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, _, _) -> {
              var response = new CompletableFuture<UpdateResult>();
              waiting.add(response);
              return response;
            }));
  }

  /** A client cannot exceed the call limit by cancelling its calls. */
  @Test
  void cancelledCallsCountUntilTheirWorkIsDone() throws Exception {
    var responses = new ArrayList<CompletableFuture<UpdateResult>>();
    for (int i = 0; i < MAX_CALLS; i++) {
      var call = Context.current().withCancellation();
      call.run(() -> PointsGrpc.newFutureStub(channel).upsert(upsert(10)));
      responses.add(waiting.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS));
      call.cancel(null);
    }
    assertThat(responses).doesNotContainNull();
    assertFails(upsert(10), Status.Code.UNAVAILABLE, "Too many requests");
    responses.forEach(response -> response.complete(done()));
    assertResponded(upsert(10));
  }

  @Test
  void aFloodKeepsOutNeitherHealthChecksNorOtherCollections() throws Exception {
    for (int i = 0; i < MAX_CALLS; i++) {
      var _ = PointsGrpc.newFutureStub(channel).upsert(upsert(10));
      assertThat(waiting.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isNotNull();
    }
    assertFails(upsert(10), Status.Code.UNAVAILABLE, "Too many requests");

    var health = HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance());
    assertThat(health.getStatus().name()).isEqualTo("SERVING");
    assertResponded(upsert(10).toBuilder().setCollectionName("other").build());
  }

  @Test
  void concurrentRequestsStayWithinTheMemoryBudget() throws Exception {
    var first = PointsGrpc.newFutureStub(channel).upsert(upsert(MAX_MESSAGE_BYTES / 2));
    var response = waiting.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    var failure =
        assertFails(upsert(MAX_MESSAGE_BYTES - 1000), Status.Code.RESOURCE_EXHAUSTED, "Overloaded");
    assertThat(String.valueOf(failure.getTrailers())).contains("retry-after=1");
    assertThat(response).isNotNull();
    response.complete(done());
    first.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    assertResponded(upsert(MAX_MESSAGE_BYTES - 1000));
  }

  @Test
  void bulkUpsertThatFitsAnIdleNodeIsRetryableOnABusyOne() throws Exception {
    try (var _ = occupyMostMemory()) {
      var failure = assertFails(bulkUpsert(), Status.Code.RESOURCE_EXHAUSTED, "Overloaded");
      assertThat(String.valueOf(failure.getTrailers())).contains("retry-after=1");
    }
    assertResponded(bulkUpsert());
  }

  @Test
  void bulkUpsertWaitsForMemory() throws Exception {
    memory = new MemoryBudget(memory.limitBytes(), Duration.ofSeconds(TIMEOUT_SECONDS));
    start();
    var occupied = occupyMostMemory();
    var call =
        PointsGrpc.newFutureStub(channel)
            .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .upsert(bulkUpsert());
    while (memory.waiting() == 0 && !call.isDone()) {
      Thread.sleep(1); // the call's deadline bounds this poll
    }
    assertThat(call).isNotDone();

    occupied.close();

    var response = waiting.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    assertThat(response).isNotNull();
    response.complete(done());
    assertThat(call.get().getResult().getOperationId()).isEqualTo(7);
  }

  /** Leaves enough memory to receive {@link #bulkUpsert}, but not to decode it. */
  private Reservation occupyMostMemory() {
    var reservation = memory.open(MemoryBudget.Use.REQUEST);
    reservation.grow(4500 << 10);
    return reservation;
  }

  /** Needs about 3 MiB on the fast path, and more than the budget with the generated parser. */
  private static Points.UpsertPoints bulkUpsert() {
    var point = upsert(1).getPoints(0).toBuilder();
    for (int i = 0; i < 10; i++) {
      point.putPayload("" + i, JsonWithInt.Value.newBuilder().setIntegerValue(i).build());
    }
    return upsert(1).toBuilder().addAllPoints(Collections.nCopies(3000, point.build())).build();
  }

  @Test
  void messageThatParsesBeyondTheBudgetIsRejectedBeforeItIsParsed() {
    var list = JsonWithInt.ListValue.newBuilder();
    for (int i = 0; i < 100_000; i++) {
      list.addValuesBuilder().setBoolValue(true);
    }
    var upsert = upsert(1).toBuilder();
    upsert
        .getPointsBuilder(0)
        .putPayload("k", JsonWithInt.Value.newBuilder().setListValue(list).build());

    assertFails(upsert.build(), Status.Code.RESOURCE_EXHAUSTED, "Too large");
    assertThat(memory.usedBytes(MemoryBudget.Use.REQUEST)).isZero();
  }

  @Test
  void methodsWithoutAKeyAcceptAFewKibAfterDecompression() {
    var padding =
        UnknownFieldSet.newBuilder()
            .mergeLengthDelimitedField(99, ByteString.copyFrom(new byte[100_000]))
            .build();
    var check = QdrantOuterClass.HealthCheckRequest.newBuilder().setUnknownFields(padding).build();

    for (var encoding : List.of("identity", "gzip")) {
      var options = CallOptions.DEFAULT.withCompression(encoding);
      assertThatThrownBy(() ->
              ClientCalls.blockingUnaryCall(
                  channel, QdrantGrpc.getHealthCheckMethod(), options, check))
          .hasMessageContainingAll("RESOURCE_EXHAUSTED", "4096 bytes");
    }
  }

  private StatusRuntimeException assertFails(
      Points.UpsertPoints upsert, Status.Code code, String text) {
    var points =
        PointsGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    var failure = catchThrowableOfType(StatusRuntimeException.class, () -> points.upsert(upsert));
    assertThat(failure.getStatus().getCode()).isEqualTo(code);
    assertThat(failure.getStatus().getDescription()).startsWith(text);
    return failure;
  }

  private void assertResponded(Points.UpsertPoints upsert) throws Exception {
    var call = PointsGrpc.newFutureStub(channel).upsert(upsert);
    var response = waiting.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    assertThat(response).isNotNull();
    response.complete(done());
    assertThat(call.get(TIMEOUT_SECONDS, TimeUnit.SECONDS).getResult().getOperationId())
        .isEqualTo(7);
  }

  private static UpdateResult done() {
    return new UpdateResult(7L, UpdateResult.Status.COMPLETED);
  }

  private static Points.UpsertPoints upsert(int bytes) {
    var point = Points.PointStruct.newBuilder();
    point.getIdBuilder().setNum(1);
    point.getVectorsBuilder().getVectorBuilder().getDenseBuilder().addData(1);
    point.putPayload("k", JsonWithInt.Value.newBuilder().setStringValue("x".repeat(bytes)).build());
    return Points.UpsertPoints.newBuilder().setCollectionName("c").addPoints(point).build();
  }
}
