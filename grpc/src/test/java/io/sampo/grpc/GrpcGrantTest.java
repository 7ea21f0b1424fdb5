package io.sampo.grpc;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.auth0.jwt.JWT;
import com.auth0.jwt.algorithms.Algorithm;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.qdrant.client.grpc.Points;
import io.qdrant.client.grpc.PointsGrpc;
import io.sampo.cluster.api.access.ApiKeyAuthenticator;
import io.sampo.cluster.api.access.AuditLog;
import io.sampo.cluster.api.access.ClientSecuritySettings;
import io.sampo.cluster.api.access.Grant;
import io.sampo.cluster.api.access.KeylessGuard;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.points.ScrollPage;
import io.sampo.cluster.api.requests.ResponseMetricsRecorder;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.payload.Payloads;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests tokens that are revoked while their calls run. Only the tests move the clock. */
@Timeout(120)
class GrpcGrantTest {
  private static final ActorSystem<Void> SYSTEM =
      ActorSystem.create(Behaviors.empty(), "grpc-grant-test");
  private static final Points.CountPoints COUNT =
      Points.CountPoints.newBuilder().setCollectionName("c").build();

  private final AtomicLong nanos = new AtomicLong();
  private final AtomicInteger lookups = new AtomicInteger();

  /** The token is revoked after this many lookups. */
  private volatile int validLookups = 1;

  /** The time that passes each time the server reads its clock. */
  private volatile Duration tick = Duration.ZERO;

  /** Runs in place of the node's work, and returns its result. */
  private volatile Supplier<Object> work = () -> 0L;

  private final ManagedChannel channel = start();
  private final PointsGrpc.PointsBlockingStub points = PointsGrpc.newBlockingStub(channel);

  private ManagedChannel start() {
    var security =
        new ClientSecuritySettings(
            ApiKeyAuthenticator.of(List.of("full"), Optional.empty(), true),
            KeylessGuard.NONE,
            (_, _) -> completedFuture(lookups.incrementAndGet() <= validLookups),
            () -> completedFuture(true),
            Optional.empty(),
            AuditLog.NONE,
            false);
    var api =
        Proxy.newProxyInstance(
            PointsApi.class.getClassLoader(),
            new Class<?>[] {PointsApi.class},
            (_, _, _) -> completedFuture(work.get()));
    var binding =
        GrpcServer.start(
            SYSTEM,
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
            () -> nanos.addAndGet(tick.toNanos()),
            PartialNodeApi.of(new NoCollections(), api, new RecordedSnapshots()),
            new ResponseMetricsRecorder(InstantSource.system()),
            () -> completedFuture(true));
    var metadata = new Metadata();
    metadata.put(
        Metadata.Key.of("api-key", Metadata.ASCII_STRING_MARSHALLER),
        JWT.create()
            .withClaim("value_exists", Map.of("collection", "users", "matches", List.of()))
            .sign(Algorithm.HMAC256("full")));
    int port = binding.toCompletableFuture().join().localAddress().getPort();
    return NettyChannelBuilder.forAddress("127.0.0.1", port)
        .usePlaintext()
        .intercept(MetadataUtils.newAttachHeadersInterceptor(metadata))
        .build();
  }

  @AfterEach
  void disconnect() {
    channel.shutdownNow();
  }

  @AfterAll
  static void stop() {
    SYSTEM.terminate();
  }

  private <T> T slowly(T result) {
    nanos.addAndGet(Grant.FRESH.toNanos());
    return result;
  }

  @Test
  void aFastCallNeedsOneLookup() {
    work = () -> 7L;

    assertThat(points.count(COUNT).getResult().getCount()).isEqualTo(7);
    assertThat(lookups).hasValue(1);
  }

  @Test
  void aSlowReadIsRefusedLikeANewCall() {
    work = () -> slowly(7L);

    for (int call = 0; call < 2; call++) {
      assertThatThrownBy(() -> points.count(COUNT))
          .hasMessage("UNAUTHENTICATED: Invalid JWT, stateful validation failed");
    }
  }

  @Test
  void aChangeThatWasMadeIsAcknowledged() {
    work = () -> slowly(new UpdateResult(7L, UpdateResult.Status.COMPLETED));

    var response = points.upsert(Points.UpsertPoints.newBuilder().setCollectionName("c").build());

    assertThat(response.getResult().getOperationId()).isEqualTo(7);
  }

  @Test
  void aChangeThatWaitedToBeginIsNotMade() {
    tick = Grant.FRESH;
    var upsert = Points.UpsertPoints.newBuilder().setCollectionName("c").build();

    assertThatThrownBy(() -> points.upsert(upsert)).hasMessageStartingWith("UNAUTHENTICATED");
  }

  @Test
  void aLargeResponseBreaksOff() {
    var incompressible = new byte[2 << 20];
    new SplittableRandom(1).nextBytes(incompressible);
    var payload =
        Payloads.encode(Map.of("text", Base64.getEncoder().encodeToString(incompressible)));
    var page =
        new ScrollPage(List.of(new PointRecord(PointId.num(1), payload, null, null, null)), null);
    var scroll = Points.ScrollPoints.newBuilder().setCollectionName("c").build();
    work = () -> page;
    assertThat(points.scroll(scroll).getResultCount()).isOne();

    // The arrival, the start of the work, that of the response and two of its parts pass.
    validLookups = lookups.get() + 5;
    tick = Grant.STREAM_INTERVAL;

    assertThatThrownBy(() -> points.scroll(scroll)).hasMessageStartingWith("INTERNAL");
  }
}
