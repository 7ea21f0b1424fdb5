package io.sampo.grpc;

import static io.sampo.grpc.RawHttp2Client.CONTINUATION;
import static io.sampo.grpc.RawHttp2Client.DATA;
import static io.sampo.grpc.RawHttp2Client.END_STREAM;
import static io.sampo.grpc.RawHttp2Client.HEADERS;
import static io.sampo.grpc.RawHttp2Client.PADDED;
import static io.sampo.grpc.RawHttp2Client.RST_STREAM;
import static io.sampo.grpc.RawHttp2Client.SETTINGS;
import static io.sampo.grpc.RawHttp2Client.field;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.qdrant.client.grpc.JsonWithInt;
import io.qdrant.client.grpc.Points;
import io.qdrant.client.grpc.PointsGrpc;
import io.sampo.cluster.api.access.ClientSecuritySettings;
import io.sampo.cluster.api.cluster.ClusterApi;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.requests.ResponseMetricsRecorder;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateResult;
import java.io.EOFException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Tests that cancelled calls and oversized frames harm neither their connection nor the server. */
@Timeout(60)
class GrpcConnectionTest {
  private static final String UPSERT = "/qdrant.Points/Upsert";
  private static final UpdateResult DONE = new UpdateResult(7L, UpdateResult.Status.COMPLETED);
  private static final int PROTOCOL_ERROR = 1;
  private static final int FLOW_CONTROL_ERROR = 3;
  private static final int FRAME_SIZE_ERROR = 6;
  private static final int REFUSED_STREAM = 7;
  private static final int ENHANCE_YOUR_CALM = 11;
  private static final Logger ROOT = (Logger) LoggerFactory.getLogger("ROOT");
  private static final ActorSystem<Void> SYSTEM =
      ActorSystem.create(Behaviors.empty(), "grpc-connection-test");

  private final MemoryBudget memory = new MemoryBudget(64 << 20, Duration.ofMinutes(1));
  private final ResponseMetricsRecorder responses =
      new ResponseMetricsRecorder(InstantSource.system());
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final AtomicInteger updates = new AtomicInteger();
  private volatile CompletableFuture<UpdateResult> result = CompletableFuture.completedFuture(DONE);
  private ServerBinding server;
  private RawHttp2Client client;

  @BeforeEach
  void start() throws IOException {
    log.start();
    ROOT.addAppender(log);
    start(Duration.ZERO);
  }

  private void start(Duration maxAge) throws IOException {
    server =
        GrpcServer.start(
                SYSTEM,
                new GrpcSettings(
                    "127.0.0.1",
                    0,
                    "t",
                    "1",
                    "a",
                    4 << 20,
                    GrpcSettings.DEFAULT_MAX_CALLS,
                    maxAge,
                    memory,
                    ClientSecuritySettings.OPEN),
                System::nanoTime,
                PartialNodeApi.of(
                    new NoCollections(),
                    fake(PointsApi.class),
                    fake(ClusterApi.class),
                    new RecordedSnapshots()),
                responses,
                () -> CompletableFuture.completedFuture(true))
            .toCompletableFuture()
            .join();
    client = new RawHttp2Client(server.localAddress().getPort());
  }

  @AfterEach
  void leavesNoMemoryReservedAndNoErrorLogged() throws Exception {
    client.close();
    server.unbind();
    await(() -> memory.usedBytes(MemoryBudget.Use.REQUEST) == 0 && memory.waiting() == 0);
    ROOT.detachAppender(log);
    assertThat(log.list).noneMatch(event -> event.getLevel().equals(Level.ERROR));
    assertThat(count(Status.Code.INTERNAL)).isZero();
  }

  @AfterAll
  static void stop() {
    SYSTEM.terminate();
  }

  @Test
  void channelSurvivesCancelledAndExpiredCalls() throws Exception {
    var channel = connect();
    try {
      abandonCalls(channel, 500);
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  @Tag("long")
  @Timeout(1800)
  void memoryStaysFlatOver100000AbandonedCalls() throws Exception {
    var channel = connect();
    try {
      var heapKib = new ArrayList<Long>();
      for (int round = 0; round < 10; round++) {
        abandonCalls(channel, 10_000);
        ManagementFactory.getMemoryMXBean().gc();
        heapKib.add(ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 10);
      }
      System.out.printf(
          "Heap in KiB: %s; %d calls counted as cancelled%n",
          heapKib, count(Status.Code.CANCELLED));
      assertThat(Collections.min(heapKib.subList(7, 10)))
          .isLessThan(Collections.max(heapKib.subList(0, 3)) + 2048);
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void acceptsLatin1BytesInAHeader() throws Exception {
    byte[] name = RawHttp2Client.field("x-user-name", "Jose");
    name[name.length - 1] = (byte) 'é';

    assertServes(name);
  }

  @Test
  void acceptsALongHeaderName() throws Exception {
    // HPACK writes a length of 127 + 0x7F + 0x3F * 128 in three bytes.
    var field = "\0\177\377\77" + "x".repeat(8318) + "\1a";

    assertServes(field.getBytes(StandardCharsets.ISO_8859_1));
  }

  @Test
  void returnsUnreadDataOfCancelledCallsToTheWindow() throws Exception {
    try (var occupied = memory.open(MemoryBudget.Use.REQUEST)) {
      occupied.grow(58 << 20);
      for (int call = 0; call < 400; call++) {
        int stream = startUpload();
        for (int frame = 0; frame < 3; frame++) {
          client.write(DATA, 0, stream, new byte[16_000]);
        }
        client.cancel(stream);
      }
    }
    assertServes();
  }

  @Test
  void returnsDataOfClosedStreamsAndPaddingToTheWindow() throws Exception {
    int stream = client.open(UPSERT);
    client.cancel(stream);
    var padding = new byte[256];
    padding[0] = (byte) 255;
    for (int frame = 0; frame < 45_000; frame++) {
      client.write(DATA, PADDED, stream, padding);
    }
    assertServes();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void countsAnAbortedUploadAsCancelled(boolean disconnect) throws Exception {
    int stream = startUpload();
    await(() -> memory.usedBytes(MemoryBudget.Use.REQUEST) > 0);
    if (disconnect) {
      client.close();
    } else {
      client.cancel(stream);
    }
    await(() -> memory.usedBytes(MemoryBudget.Use.REQUEST) == 0);
    assertThat(count(Status.Code.CANCELLED)).isOne();
    assertThat(updates).hasValue(0);
  }

  @Test
  void rapidResetsStartNoMoreWorkThanOpenCalls() throws Exception {
    var slow = new CompletableFuture<UpdateResult>();
    result = slow;
    for (int call = 0; call < 3000; call++) {
      client.cancel(sendUpsert());
    }
    int patient = sendUpsert();
    client.ping();
    await(() -> updates.get() >= 256);

    result = CompletableFuture.completedFuture(DONE);
    slow.completeExceptionally(
        new RejectedException(new Rejection.Timeout("upsert", Duration.ofSeconds(1))));

    client.await(DATA, patient);
    assertThat(updates).hasValue(257);
    await(() -> count(Status.Code.CANCELLED) == 256);
    assertThat(count(Status.Code.DEADLINE_EXCEEDED)).isZero();
  }

  @ParameterizedTest
  @CsvSource({"16384, 8", "0, 64"})
  void closesOnEndlessHeaders(int frameBytes, int frames) throws Exception {
    client.write(HEADERS, 0, 1, field("a", "b"));
    for (int frame = 0; frame < frames; frame++) {
      client.write(CONTINUATION, 0, 1, new byte[frameBytes]);
    }
    assertThat(client.awaitClose()).isEqualTo(ENHANCE_YOUR_CALM);
  }

  @ParameterizedTest
  @CsvSource({"99, 16385", SETTINGS + ", 600"})
  void closesOnAnOversizedFrame(int type, int bytes) throws Exception {
    client.write(type, 0, 0, new byte[bytes]);
    assertThat(client.awaitClose()).isEqualTo(FRAME_SIZE_ERROR);
  }

  @Test
  void closesOnDataBeyondTheWindow() throws Exception {
    result = new CompletableFuture<>();
    for (int call = 0; call < 256; call++) {
      client.cancel(sendUpsert());
    }
    int unread = client.open(UPSERT);
    for (int frame = 0; frame < 4; frame++) {
      client.write(DATA, 0, unread, new byte[16_384]);
    }
    assertThat(client.awaitClose()).isEqualTo(FLOW_CONTROL_ERROR);
    result.complete(DONE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"no name", ":path"})
  void closesOnAMalformedHeader(String name) throws Exception {
    sendUpsert(field(name, "/"));
    assertThat(client.awaitClose()).isEqualTo(PROTOCOL_ERROR);
  }

  @Test
  void resetsOnlyTheCallWhoseHeadersExpandBeyondTheLimit() throws Exception {
    int stream = sendUpsert(repeatedField(10_000));
    assertThat(client.await(RST_STREAM, stream).getInt()).isEqualTo(ENHANCE_YOUR_CALM);
    assertServes();
  }

  @Test
  void refusesLargeHeadersOnlyWhileTooManyAreOpen() throws Exception {
    int stream = 0;
    for (int call = 0; call < 40; call++) {
      stream = client.open(UPSERT, repeatedField(900));
    }
    assertThat(client.await(RST_STREAM, stream).getInt()).isEqualTo(REFUSED_STREAM);
    assertServes();
    client.cancel(1);
    assertServes(repeatedField(900));
  }

  @Test
  void announcesTheHeaderLimitAndKeepsItsHeaderTableSmall() throws Exception {
    assertThat(client.await(SETTINGS, 0).array()).containsSequence(0, 6, 0, 2, 0, 0);
    client.write(SETTINGS, 0, 0, new byte[] {0, 1, 127, 0, 0, 0});
    client.ping();
    int tableSizeUpdate = 0x20;
    assertThat(client.await(HEADERS, sendUpsert()).get() & 0xE0).isNotEqualTo(tableSizeUpdate);
  }

  @Test
  void announcesItsShutdownAndFinishesTheCallsInTransit() throws Exception {
    result = new CompletableFuture<>();
    client.ping();
    server.unbind().toCompletableFuture().get();
    assertThat(client.await(RawHttp2Client.GOAWAY, 0).getInt()).isEqualTo(Integer.MAX_VALUE);
    int stream = sendUpsert();
    await(() -> updates.get() == 1);

    var terminated = server.terminate(Duration.ofMinutes(5)).toCompletableFuture();

    assertThat(client.await(RawHttp2Client.GOAWAY, 0).getInt()).isEqualTo(stream);
    result.complete(DONE);
    client.await(DATA, stream);
    client.await(HEADERS, stream);
    terminated.get();
  }

  @Test
  void anOldConnectionClosesOnlyAfterTheClientHasReadAllResponses() throws Exception {
    client.close();
    server.unbind();
    start(Duration.ofMillis(1));
    result = new CompletableFuture<>();
    assertThat(client.await(RawHttp2Client.GOAWAY, 0).getInt()).isEqualTo(Integer.MAX_VALUE);
    var firstPing = client.await(RawHttp2Client.PING, 0).array();

    int inTransit = sendUpsert();
    client.write(RawHttp2Client.PING, RawHttp2Client.ACK, 0, firstPing);
    await(() -> updates.get() == 1);
    result.complete(DONE);

    client.await(DATA, inTransit);
    client.await(HEADERS, inTransit);
    var secondPing = client.await(RawHttp2Client.PING, 0).array();
    client.write(RawHttp2Client.PING, RawHttp2Client.ACK, 0, secondPing);
    var last = client.await(RawHttp2Client.GOAWAY, 0);
    assertThat(last.getInt()).isEqualTo(inTransit);
    assertThat(last.getInt()).as("error code").isZero();
    assertThatThrownBy(() -> client.await(DATA, 0)).isInstanceOf(EOFException.class);
  }

  /** Cancels uploads or lets them expire, beside one call that fails if the connection closes. */
  private void abandonCalls(ManagedChannel channel, int calls) throws Exception {
    var small = upsert(100);
    var large = upsert(100_000);
    var stub = PointsGrpc.newBlockingStub(channel);
    var witnessStatus = new CompletableFuture<Status>();
    var witness = startCall(channel, CallOptions.DEFAULT, witnessStatus::complete);
    stub.upsert(small);
    var random = new Random(1);
    int batchSize = 50;
    var statuses = new LinkedBlockingQueue<Status>();
    for (int batch = 0; batch < calls / batchSize; batch++) {
      var toCancel = new ArrayList<ClientCall<?, ?>>();
      for (int i = 0; i < batchSize; i++) {
        boolean expires = random.nextBoolean();
        var options =
            expires
                ? CallOptions.DEFAULT.withDeadlineAfter(Duration.ofMillis(random.nextInt(2, 15)))
                : CallOptions.DEFAULT;
        var call = startCall(channel, options, statuses::add);
        call.sendMessage(random.nextInt(10) == 0 ? large : small);
        if (!expires) {
          toCancel.add(call);
        }
      }
      stub.upsert(small);
      toCancel.forEach(call -> call.cancel("no longer needed", null));
      for (int i = 0; i < batchSize; i++) {
        assertThat(statuses.take().getCode())
            .isIn(Status.Code.CANCELLED, Status.Code.DEADLINE_EXCEEDED);
      }
    }
    witness.sendMessage(large);
    witness.halfClose();
    assertThat(witnessStatus.get().getCode()).isEqualTo(Status.Code.OK);
    await(() -> memory.usedBytes(MemoryBudget.Use.REQUEST) == 0);
  }

  private static ClientCall<Points.UpsertPoints, ?> startCall(
      ManagedChannel channel, CallOptions options, Consumer<Status> onClose) {
    // A unary call would not flush its message before the end of the request.
    var method =
        PointsGrpc.getUpsertMethod().toBuilder()
            .setType(MethodDescriptor.MethodType.CLIENT_STREAMING);
    var call = channel.newCall(method.build(), options);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            onClose.accept(status);
          }
        },
        new Metadata());
    call.request(1);
    return call;
  }

  private ManagedChannel connect() {
    return NettyChannelBuilder.forAddress(server.localAddress())
        .usePlaintext()
        .disableRetry()
        .build();
  }

  /** Returns a field of 133 bytes, and references to it of one byte each. */
  private static byte[][] repeatedField(int references) {
    var newestEntry = new byte[references];
    Arrays.fill(newestEntry, (byte) (0x80 | 62));
    return new byte[][] {field("x", "a".repeat(100)), newestEntry};
  }

  /** Starts an upsert that announces 3 MiB. */
  private int startUpload() throws IOException {
    int stream = client.open(UPSERT);
    client.write(DATA, 0, stream, ByteBuffer.allocate(5).putInt(1, 3 << 20).array());
    return stream;
  }

  private int sendUpsert(byte[]... fields) throws IOException {
    int stream = client.open(UPSERT, fields);
    var message = upsert(1).toByteArray();
    var frame = ByteBuffer.allocate(5 + message.length).putInt(1, message.length).put(5, message);
    client.write(DATA, END_STREAM, stream, frame.array());
    return stream;
  }

  private void assertServes(byte[]... fields) throws IOException {
    var response =
        Points.PointsOperationResponse.parseFrom(
            client.await(DATA, sendUpsert(fields)).position(5));
    assertThat(response.getResult().getOperationId()).isEqualTo(7);
  }

  private long count(Status.Code status) {
    return responses.responses(_ -> true).of(UPSERT, status.value()).count();
  }

  private static void await(BooleanSupplier condition) {
    for (int polls = 0; !condition.getAsBoolean(); polls++) {
      assertThat(polls).as("polls of a condition that never held").isLessThan(20_000);
      LockSupport.parkNanos(1_000_000);
    }
  }

  private static Points.UpsertPoints upsert(int bytes) {
    var point = Points.PointStruct.newBuilder();
    point.getIdBuilder().setNum(1);
    point.getVectorsBuilder().getVectorBuilder().getDenseBuilder().addData(1);
    point.putPayload(
        "k",
        JsonWithInt.Value.newBuilder()
            .setStringValueBytes(com.google.protobuf.ByteString.copyFromUtf8("x".repeat(bytes)))
            .build());
    return Points.UpsertPoints.newBuilder().setCollectionName("c").addPoints(point).build();
  }

  private <T> T fake(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, _, _) -> {
              var current = result;
              updates.incrementAndGet();
              return current;
            }));
  }
}
