package io.sampo.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.sampo.cluster.api.collections.CollectionsApi;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.requests.ResponseMetricsRecorder;
import io.sampo.http.routes.HealthAndVersionRoutes.Identity;
import io.sampo.runtime.settings.NodeConfig;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.UpdateResult;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests idle and slow connections, and long-running requests. */
class SlowClientsTest {
  private static final int MAX_BODY_BYTES = 1 << 20;
  private static final int PATIENCE_MS = 20_000;

  /** The idle timeout. */
  private static final Duration SILENCE = Duration.ofSeconds(1);

  private static final String CHUNKED =
      "PUT /collections/c/points HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n";

  private static final ActorSystem<Void> SYSTEM =
      ActorSystem.create(Behaviors.empty(), "slow-clients-test");
  private final List<Socket> sockets = new ArrayList<>();

  private final MemoryBudget memory = new MemoryBudget(32 << 20, Duration.ZERO);

  /** The result that the fake API returns for updates. */
  private volatile CompletableFuture<UpdateResult> response = new CompletableFuture<>();

  @BeforeEach
  void responseAtOnce() {
    response =
        CompletableFuture.completedFuture(new UpdateResult(7L, UpdateResult.Status.COMPLETED));
  }

  @AfterEach
  void stop() throws IOException {
    for (var socket : sockets) {
      socket.close();
    }
  }

  @AfterAll
  static void stopServers() {
    SYSTEM.terminate();
    SYSTEM.getWhenTerminated().toCompletableFuture().join();
  }

  /** Sends a request to another server first, because loading classes would count as idle time. */
  private int startWithShortTimeout() throws IOException {
    var client = connect(start(Duration.ofMinutes(1)));
    write(client, CHUNKED + "d\r\n{\"points\":[]}\r\n0\r\n\r\n");
    assertThat(firstLine(client)).contains(" 200 ");
    return start(SILENCE);
  }

  private int start(Duration silence) {
    var cluster = new FakeCluster();
    var responses = new ResponseMetricsRecorder(InstantSource.system());
    return RestServer.start(
            SYSTEM,
            new RestSettings(
                "127.0.0.1",
                0,
                MAX_BODY_BYTES,
                100,
                memory,
                silence,
                NodeConfig.DEFAULTS,
                new Identity("t", "1", "a"),
                () -> true,
                System::nanoTime,
                io.sampo.cluster.api.access.ClientSecuritySettings.OPEN),
            PartialNodeApi.of(
                fake(CollectionsApi.class),
                fake(PointsApi.class),
                cluster,
                new UpkeepFixture(),
                TelemetryFixture.telemetry(cluster, responses, responses)),
            Optional.empty())
        .toCompletableFuture()
        .join()
        .localAddress()
        .getPort();
  }

  /** Memory is reserved for the bytes received, not for the maximum body size. */
  @Test
  void manyBodiesWithoutALengthFitAtATime() throws IOException {
    int port = start(Duration.ofMinutes(1));
    var clients = new ArrayList<Socket>();
    for (int i = 0; i < 20; i++) {
      var client = connect(port);
      clients.add(client);
      write(client, CHUNKED + "c\r\n{\"points\":[ \r\n");
    }
    for (var client : clients) {
      write(client, "2\r\n]}\r\n0\r\n\r\n");
      assertThat(firstLine(client)).contains(" 200 ");
    }
  }

  @Test
  void bodyThatParsesBeyondTheBudgetGets413() throws IOException {
    var client = connect(start(Duration.ofMinutes(1)));
    var objects = "{},".repeat(300_000);

    put(client, "{\"points\":[{\"id\":1,\"vector\":[1],\"payload\":{\"a\":[" + objects + "1]}}]}");

    assertThat(firstLine(client)).contains(" 413 ");
    assertThat(memory.usedBytes(MemoryBudget.Use.REQUEST)).isZero();
  }

  @Test
  void bodyThatFitsLaterGets429WithRetryAfter() throws IOException {
    int port = start(Duration.ofMinutes(1));
    var body = "{\"points\":[]}" + " ".repeat(MAX_BODY_BYTES / 2);
    try (var other = memory.open(MemoryBudget.Use.REQUEST)) {
      other.grow(30 << 20);
      var client = connect(port);
      put(client, body);
      assertThat(head(client)).contains(" 429 ", "retry-after: 1");
    }

    var client = connect(port);
    put(client, body);
    assertThat(firstLine(client)).contains(" 200 ");
  }

  @Test
  void endpointWithoutAKeyRejectsALargeBody() throws IOException {
    var client = connect(start(Duration.ofMinutes(1)));

    write(
        client,
        "GET /healthz HTTP/1.1\r\nHost: x\r\nContent-Length: 5000\r\n\r\n" + " ".repeat(5000));

    assertThat(firstLine(client)).contains(" 413 ");
  }

  private static void put(Socket client, String body) throws IOException {
    write(
        client,
        "PUT /collections/c/points HTTP/1.1\r\nHost: x\r\nContent-Length: "
            + body.length()
            + "\r\n\r\n"
            + body);
  }

  private static String head(Socket from) throws IOException {
    return new BufferedReader(new InputStreamReader(from.getInputStream(), UTF_8))
        .lines()
        .takeWhile(line -> !line.isEmpty())
        .collect(Collectors.joining("\n"));
  }

  @Test
  void aBodyMayComeAsOneChunk() throws IOException {
    int port = start(Duration.ofMinutes(1));
    var client = connect(port);
    var body = "{\"points\":[]}" + " ".repeat(MAX_BODY_BYTES - 13);
    write(client, CHUNKED + Integer.toHexString(body.length()) + "\r\n" + body + "\r\n0\r\n\r\n");
    assertThat(firstLine(client)).contains(" 200 ");
  }

  @Test
  void aConnectionIsNotCutWhileItsRequestIsAnswered() throws Exception {
    int port = startWithShortTimeout();
    response = new CompletableFuture<>();
    var client = connect(port);
    var idle = connect(port);
    write(client, CHUNKED + "d\r\n{\"points\":[]}\r\n0\r\n\r\n");
    // Each closed idle connection marks one idle timeout. The busy connection must survive two.
    for (int i = 0; i < 2; i++) {
      assertThat(idle.getInputStream().read()).isEqualTo(-1);
      idle = connect(port);
    }
    response.complete(new UpdateResult(7L, UpdateResult.Status.COMPLETED));
    assertThat(firstLine(client)).contains(" 200 ");
  }

  @Test
  void aConnectionIsCutWhereNothingIsAskedAnyMore() throws IOException {
    var client = connect(startWithShortTimeout());
    write(client, "GET /healthz HTTP/1.1\r\nHost: x\r\n\r\n");
    var response = new String(client.getInputStream().readAllBytes(), UTF_8);
    assertThat(response).startsWith("HTTP/1.1 200 ").endsWith("healthz check passed");
  }

  /** Takes 45 s, because the server waits 30 s for a client that does not read. */
  @Test
  @Tag("long")
  void aSlowReaderGetsItsResponseAndOneThatDoesNotReadIsCutOff() throws Exception {
    int port = start(Duration.ofMinutes(2));
    var request = "GET /collections HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";
    var slow = connect(port);
    var silent = connect(port);
    write(slow, request);
    write(silent, request);

    for (int read = 0; read < 450; read++) {
      assertThat(slow.getInputStream().readNBytes(1000)).hasSize(1000);
      Thread.sleep(100); // 10 kB a second
    }

    assertThat(new String(slow.getInputStream().readAllBytes(), UTF_8))
        .contains("\"status\":\"ok\"");
    assertThatIOException().isThrownBy(silent.getInputStream()::readAllBytes);
  }

  @Test
  void aBodyThatStopsComingIsGivenUp() throws IOException {
    var client = connect(startWithShortTimeout());
    write(client, CHUNKED + "c\r\n{\"points\":[ \r\n");
    assertThat(firstLine(client)).contains(" 408 ");
  }

  private Socket connect(int port) throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(PATIENCE_MS);
    sockets.add(socket);
    return socket;
  }

  private static void write(Socket to, String text) throws IOException {
    to.getOutputStream().write(text.getBytes(UTF_8));
    to.getOutputStream().flush();
  }

  private static String firstLine(Socket from) throws IOException {
    return String.valueOf(
        new BufferedReader(new InputStreamReader(from.getInputStream(), UTF_8)).readLine());
  }

  private <T> T fake(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, _) -> {
              if (method.getName().equals("update")) {
                return response.orTimeout(PATIENCE_MS, TimeUnit.MILLISECONDS);
              }
              if (method.getName().equals("list")) {
                return Collections.nCopies(100, "x".repeat(100_000));
              }
              throw new UnsupportedOperationException(method.getName());
            }));
  }
}
