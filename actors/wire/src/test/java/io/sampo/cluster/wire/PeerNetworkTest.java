package io.sampo.cluster.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.channels.Channels;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class PeerNetworkTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final Duration SHORT = Duration.ofMillis(200);

  /** Longer than the silence allowed to a peer with an outstanding request. */
  private static final Duration SILENCE = TestPeer.SILENCE_LIMIT.plusMillis(300);

  private static final int THREADS = 8;
  private static final int REQUESTS = 30;

  /** Number of large messages, enough to overflow the socket buffers. */
  private static final int UNREAD = 60;

  private static final int UNREAD_BYTES = 500_000;

  /** Number of empty messages, enough to overflow the socket buffers. */
  private static final int EMPTY = 300_000;

  private static final long ONE = 1;
  private static final long OTHER = 2;

  /** A member of release 0.6.0, which a plain socket plays. */
  private static final long OLD = 3;

  private TestPeer other = TestPeer.start().as(OTHER);
  private TestPeer one = TestPeer.startWithStoppedClock().as(ONE).knowing(other);

  @AfterEach
  void stop() {
    one.close();
    other.close();
  }

  private void useRealClock() {
    one.close();
    one = TestPeer.start().as(ONE).knowing(other);
  }

  private CompletionStage<byte[]> ask(PeerRpcService service, byte[] body, Duration limit) {
    return one.network().ask(OTHER, service, body, limit);
  }

  private static byte[] get(CompletionStage<byte[]> stage)
      throws ExecutionException, InterruptedException, TimeoutException {
    return stage.toCompletableFuture().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  private static void assertFails(CompletionStage<byte[]> stage, String text) {
    assertThatThrownBy(() -> get(stage))
        .isInstanceOf(ExecutionException.class)
        .cause()
        .isInstanceOf(PeerRequestException.class)
        .hasMessageContaining(text);
  }

  private static void assertTimesOut(CompletionStage<byte[]> stage) {
    assertThatThrownBy(() -> get(stage)).cause().isInstanceOf(TimeoutException.class);
  }

  @Test
  void aMessageArrives() throws Exception {
    BlockingQueue<byte[]> received = new ArrayBlockingQueue<>(1);
    other.network().onMessage(PeerRpcService.HEARTBEAT, received::add);

    one.network().tell(OTHER, PeerRpcService.HEARTBEAT, "hello".getBytes(UTF_8));

    assertThat(received.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS)).asString().isEqualTo("hello");
  }

  @Test
  void aRequestIsAnsweredByTheServiceItIsFor() throws Exception {
    other
        .network()
        .onRequest(PeerRpcService.STATUS, body -> respond("status " + new String(body, UTF_8)));
    other
        .network()
        .onRequest(PeerRpcService.JOIN, body -> respond("join " + new String(body, UTF_8)));

    assertThat(get(ask(PeerRpcService.JOIN, "a".getBytes(UTF_8), PATIENCE)))
        .asString()
        .isEqualTo("join a");
    assertThat(get(ask(PeerRpcService.STATUS, "b".getBytes(UTF_8), PATIENCE)))
        .asString()
        .isEqualTo("status b");
  }

  private static CompletionStage<byte[]> respond(String text) {
    return CompletableFuture.completedFuture(text.getBytes(UTF_8));
  }

  @Test
  void bodiesOfAllSizesArriveAsTheyAre() throws Exception {
    other.network().onRequest(PeerRpcService.PROPOSE, CompletableFuture::completedFuture);
    BlockingQueue<byte[]> received = new ArrayBlockingQueue<>(1);
    other.network().onMessage(PeerRpcService.RAFT, received::add);
    var random = new Random(1);
    for (int size : new int[] {0, 1, 1000, 512 << 10, (512 << 10) + 1, 7 << 20}) {
      var body = new byte[size];
      random.nextBytes(body);
      assertThat(get(ask(PeerRpcService.PROPOSE, body, PATIENCE))).isEqualTo(body);
    }
    var large = new byte[3 << 20];
    random.nextBytes(large);

    one.network().tell(OTHER, PeerRpcService.RAFT, large);

    assertThat(received.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isEqualTo(large);
  }

  @Test
  void aFailureOfTheServiceIsTheResponse() {
    other
        .network()
        .onRequest(
            PeerRpcService.JOIN,
            _ -> CompletableFuture.failedFuture(new IllegalStateException("not now")));
    assertFails(ask(PeerRpcService.JOIN, new byte[0], PATIENCE), "not now");

    other
        .network()
        .onRequest(
            PeerRpcService.JOIN,
            _ -> {
              throw new IllegalArgumentException("nonsense");
            });
    assertFails(ask(PeerRpcService.JOIN, new byte[0], PATIENCE), "nonsense");
  }

  @Test
  void aServiceThatThrowsOnAMessageDoesNoHarm() throws Exception {
    other
        .network()
        .onMessage(
            PeerRpcService.HEARTBEAT,
            _ -> {
              throw new IllegalArgumentException("nonsense");
            });
    other.network().onRequest(PeerRpcService.JOIN, CompletableFuture::completedFuture);

    one.network().tell(OTHER, PeerRpcService.HEARTBEAT, new byte[0]);

    assertThat(get(ask(PeerRpcService.JOIN, new byte[3], PATIENCE))).hasSize(3);
  }

  @Test
  void aRequestWithoutAResponseTimesOut() {
    other.network().onRequest(PeerRpcService.JOIN, _ -> new CompletableFuture<>());
    assertTimesOut(ask(PeerRpcService.JOIN, new byte[0], SHORT));
  }

  /** Rejecting the request during startup would make the caller treat the replica as failed. */
  @Test
  void aRequestAboutAReplicaWaitsUntilThePeerHasStarted() throws Exception {
    var about = ask(PeerRpcService.SHARD, new byte[1], PATIENCE);
    var steps = one.network().askTwoPhase(OTHER, PeerRpcService.COPY, new byte[2], true, PATIENCE);
    other.network().onRequest(PeerRpcService.JOIN, CompletableFuture::completedFuture);
    assertThat(get(ask(PeerRpcService.JOIN, new byte[0], PATIENCE))).isEmpty();

    other.network().onRequest(PeerRpcService.SHARD, CompletableFuture::completedFuture);
    other
        .network()
        .onTwoPhaseRequest(
            PeerRpcService.COPY,
            body -> new InterimAndFinalResponse(respond("first"), respond("last")));

    assertThat(get(about)).hasSize(1);
    assertThat(get(steps.first())).asString().isEqualTo("first");
    assertThat(get(steps.last())).asString().isEqualTo("last");
    assertThat(get(ask(PeerRpcService.SHARD, new byte[3], PATIENCE))).hasSize(3);
  }

  @Test
  void aMissingServiceIsReportedToRetryingCallers() throws Exception {
    assertFails(ask(PeerRpcService.STATUS, new byte[0], PATIENCE), "not served yet");

    other.network().onRequest(PeerRpcService.STATUS, CompletableFuture::completedFuture);

    assertThat(get(ask(PeerRpcService.STATUS, new byte[0], PATIENCE))).isEmpty();
  }

  @Test
  void aPeerThatIsNotThereIsKnownAtOnceAndReachedWhenItComesBack() throws Exception {
    useRealClock();
    other.network().onRequest(PeerRpcService.JOIN, CompletableFuture::completedFuture);
    assertThat(get(ask(PeerRpcService.JOIN, new byte[1], PATIENCE))).hasSize(1);
    var at = other.address();
    other.close();
    assertFails(
        one.network().ask(OTHER, PeerRpcService.JOIN, new byte[0], PATIENCE), at.toString());

    other = TestPeer.start(at.port()).as(OTHER);
    other.network().onRequest(PeerRpcService.JOIN, CompletableFuture::completedFuture);

    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      try {
        assertThat(get(ask(PeerRpcService.JOIN, new byte[2], SHORT))).hasSize(2);
        return;
      } catch (ExecutionException e) {
        assertThat(System.nanoTime()).as("%s", e).isLessThan(deadline);
      }
    }
  }

  @Test
  void aRequestToAClosedPortCannotHaveArrived() {
    other.close();

    var refused = ask(PeerRpcService.SHARD, new byte[1], PATIENCE);
    assertThat(errorOf(refused).mayHaveArrived()).isFalse();
    var duringBackoff = ask(PeerRpcService.SHARD, new byte[1], PATIENCE);
    assertThat(errorOf(duringBackoff).mayHaveArrived()).isFalse();
  }

  @Test
  void aRequestOnAConnectionThatClosesMayHaveArrived() throws Exception {
    var arrived = new CompletableFuture<byte[]>();
    other
        .network()
        .onRequest(
            PeerRpcService.SHARD,
            body -> {
              arrived.complete(body);
              return new CompletableFuture<>();
            });
    var request = ask(PeerRpcService.SHARD, new byte[1], PATIENCE);
    get(arrived);

    other.close();

    assertThat(errorOf(request).mayHaveArrived()).isTrue();
  }

  private static PeerRequestException errorOf(CompletionStage<byte[]> stage) {
    assertFails(stage, "");
    return (PeerRequestException) stage.toCompletableFuture().exceptionNow();
  }

  /** A peer sends itself no heartbeats, so the silence timeout must not apply. */
  @Test
  void aPeerThatAsksItselfWaitsAsLongAsItTakes() throws Exception {
    useRealClock();
    var slow = new CompletableFuture<byte[]>();
    one.network().onRequest(PeerRpcService.SHARD, _ -> slow);
    var response = one.network().ask(ONE, PeerRpcService.SHARD, new byte[0], PATIENCE);
    assertTimesOut(one.network().ask(ONE, PeerRpcService.SHARD, new byte[0], SILENCE));

    slow.complete(new byte[5]);

    assertThat(get(response)).hasSize(5);
  }

  @Test
  void aPeerReachesItself() throws Exception {
    one.network().onRequest(PeerRpcService.JOIN, CompletableFuture::completedFuture);
    assertThat(get(one.network().ask(ONE, PeerRpcService.JOIN, new byte[4], PATIENCE))).hasSize(4);
  }

  @Test
  void pendingRequestsFailAtOnceWhenThePeerStops() throws Exception {
    var asked = new CompletableFuture<byte[]>();
    other
        .network()
        .onTwoPhaseRequest(
            PeerRpcService.COPY,
            body -> {
              asked.complete(body);
              return new InterimAndFinalResponse(respond("first"), new CompletableFuture<>());
            });
    var steps =
        one.network()
            .askTwoPhase(OTHER, PeerRpcService.COPY, new byte[1], true, PATIENCE.plus(PATIENCE));
    assertThat(get(steps.first())).asString().isEqualTo("first");
    get(asked);

    other.close();

    assertFails(steps.last(), "closed");
  }

  /**
   * Many threads write to one connection concurrently, including while the socket buffer is full.
   */
  @Test
  void whatManyThreadsSayAtOnceArrivesWhole() throws Exception {
    other.network().onRequest(PeerRpcService.SHARD, CompletableFuture::completedFuture);
    var failures = new ConcurrentLinkedQueue<Throwable>();
    var threads = new ArrayList<Thread>();
    for (int seed = 0; seed < THREADS; seed++) {
      var random = new Random(seed);
      threads.add(
          Thread.ofPlatform()
              .start(() -> {
                try {
                  for (int i = 0; i < REQUESTS; i++) {
                    var body = new byte[random.nextInt(1 << random.nextInt(1, 22))];
                    random.nextBytes(body);
                    assertThat(get(ask(PeerRpcService.SHARD, body, PATIENCE))).isEqualTo(body);
                  }
                } catch (Exception | AssertionError e) {
                  failures.add(e);
                }
              }));
    }
    for (var thread : threads) {
      thread.join();
    }
    assertThat(failures).isEmpty();
  }

  @Test
  void whatAPeerDoesNotReadYetKeepsNobodyWaiting() throws Exception {
    try (var slow = new ServerSocket(0)) {
      one.network().suggestAddress(OLD, new PeerAddress("127.0.0.1", slow.getLocalPort()));
      for (int i = 0; i < UNREAD; i++) {
        one.network().tell(OLD, PeerRpcService.SHARD, new byte[UNREAD_BYTES]);
      }
      try (var socket = slow.accept()) {
        socket.setSoTimeout(Math.toIntExact(PATIENCE.toMillis()));
        one.network().tell(OLD, PeerRpcService.SHARD, new byte[1]);
        var in = new DataInputStream(socket.getInputStream());
        admit(socket, in);
        for (int i = 0; i < UNREAD; i++) {
          int length = in.readInt();
          assertThat(length).isEqualTo(Frame.HEAD_BYTES + UNREAD_BYTES);
          in.skipNBytes(length);
        }
        assertThat(in.readInt()).isEqualTo(Frame.HEAD_BYTES + 1);
      }
    }
  }

  /** A full socket buffer may have accepted part of a frame header, or none of it. */
  @Test
  void messagesWithoutABodyArriveAsWellThroughASocketThatWasFull() throws Exception {
    try (var slow = new ServerSocket(0)) {
      one.network().suggestAddress(OLD, new PeerAddress("127.0.0.1", slow.getLocalPort()));
      one.network().tell(OLD, PeerRpcService.SHARD, new byte[0]);
      try (var socket = slow.accept()) {
        socket.setSoTimeout(Math.toIntExact(PATIENCE.toMillis()));
        var in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        admit(socket, in);
        for (int i = 1; i < EMPTY; i++) {
          keepAlive(socket, i);
          one.network().tell(OLD, PeerRpcService.SHARD, new byte[0]);
        }
        for (int i = 0; i < EMPTY; i++) {
          keepAlive(socket, i);
          int length = in.readInt();
          assertEquals(Frame.HEAD_BYTES, length);
          in.skipNBytes(length);
        }
      }
    }
  }

  /** Sends an echo now and then, because a peer closes a connection that stays silent. */
  private static void keepAlive(Socket socket, int messages) throws IOException {
    if (messages % 10_000 == 0) {
      echo(socket);
    }
  }

  /** Answers the greeting and the Hello of a connection to {@link #OLD}. */
  private static void admit(Socket socket, DataInputStream in) throws IOException {
    in.skipNBytes(in.readInt());
    echo(socket);
    in.skipNBytes(in.readInt());
    var address = new PeerAddress("127.0.0.1", socket.getLocalPort());
    var hello = new Hello(TestPeer.CLUSTER, OLD, new UUID(3, 3), address);
    write(socket, Frame.hello(hello, Verdict.ACCEPTED));
  }

  private static void echo(Socket socket) throws IOException {
    write(
        socket,
        new Frame(
            Frame.Kind.ECHO, (byte) 0, PeerProtocolVersions.MIN_SUPPORTED, 0, 1, new byte[0]));
  }

  private static void write(Socket socket, Frame frame) throws IOException {
    var channel = Channels.newChannel(socket.getOutputStream());
    for (var buffer : frame.toBuffers()) {
      channel.write(buffer);
    }
  }

  @Test
  void peersLearnWhatTheOtherUnderstandsWhicheverOfThemConnects() throws Exception {
    other.network().onRequest(PeerRpcService.JOIN, CompletableFuture::completedFuture);
    assertThat(one.network().announcedProtocol(OTHER)).isEmpty();

    // The handshake response arrives before the response to this request.
    get(ask(PeerRpcService.JOIN, new byte[0], PATIENCE));

    assertThat(one.network().announcedProtocol(OTHER)).contains(PeerProtocolVersions.CURRENT);
    assertThat(other.network().announcedProtocol(ONE)).contains(PeerProtocolVersions.CURRENT);
    assertThat(one.network().announcedProtocol(ONE)).contains(PeerProtocolVersions.CURRENT);
  }

  /** Sends a greeting with that version, {@code hello} and a request, as releases encode them. */
  private Socket connectAs(int protocol, String hello) throws IOException {
    var socket = new Socket(other.address().host(), other.address().port());
    socket.setSoTimeout(Math.toIntExact(PATIENCE.toMillis()));
    var head = "%016x".formatted(protocol) + "00000000" + "00000001";
    var greeting =
        "0000001a" + "67" + "02" + head + HexFormat.of().formatHex("old:6335".getBytes(UTF_8));
    var request = "00000013" + "71" + "04" + "0000000000000007" + "00000000" + "00000001" + "05";
    socket.getOutputStream().write(HexFormat.of().parseHex(greeting + hello + request));
    return socket;
  }

  @Test
  void aPeerOfTheOldestSupportedReleaseIsServed() throws Exception {
    other.network().onRequest(PeerRpcService.JOIN, CompletableFuture::completedFuture);
    var stranger = Hello.stranger(new UUID(3, 3), new PeerAddress("old", 6335));
    var hello = new StringBuilder();
    for (var buffer : Frame.hello(stranger, Hello.NOBODY).toBuffers()) {
      hello.append(HexFormat.of().formatHex(Frame.array(buffer)));
    }
    try (var socket = connectAs(14, hello.toString())) {
      var in = new DataInputStream(socket.getInputStream());
      in.skipNBytes(in.readInt()); // the echo
      in.skipNBytes(in.readInt()); // the Hello
      assertThat(HexFormat.of().formatHex(in.readNBytes(4 + 19)))
          .isEqualTo(
              "00000013" + "61" + "04" + "0000000000000007" + "00000000" + "00000001" + "05");
    }
  }

  @Test
  void anOlderPeerIsRejectedAndTheLogNamesTheReleaseToUpgradeTo() throws Exception {
    var served = new CompletableFuture<byte[]>();
    other.network().onMessage(PeerRpcService.JOIN, served::complete);
    var logger = (Logger) LoggerFactory.getLogger(PeerAuthenticationPolicy.class);
    var log = new ListAppender<ILoggingEvent>();
    log.start();
    logger.addAppender(log);
    try {
      for (int protocol : new int[] {0, 9, 10, 11, 12, 13}) {
        try (var socket = connectAs(protocol, "")) {
          assertThat(socket.getInputStream().read()).isNegative();
        }
      }
    } finally {
      logger.detachAppender(log);
    }
    assertThat(served).isNotDone();
    assertThat(log.list)
        .map(ILoggingEvent::getFormattedMessage)
        .anyMatch(line ->
            line.matches("Peer old:6335 .* Upgrade all peers to 0.6.0 first, or stop all peers.*"));
  }

  /** The first release sends no echo, so its response is the first frame on the connection. */
  @Test
  void theResponseOfAnOlderPeerIsRejected() throws Exception {
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      one.network().suggestAddress(OLD, new PeerAddress("127.0.0.1", server.getLocalPort()));
      var response = one.network().ask(OLD, PeerRpcService.JOIN, new byte[0], PATIENCE);
      try (var socket = server.accept()) {
        var frame = "00000013" + "61" + "04" + "0000000000000001" + "00000000" + "00000001" + "05";
        socket.getOutputStream().write(HexFormat.of().parseHex(frame));
        assertThat(response.toCompletableFuture())
            .failsWithin(PATIENCE)
            .withThrowableThat()
            .withCauseInstanceOf(PeerRequestException.class);
      }
    }
  }

  @Test
  void aConnectionWithAnotherProtocolIsClosed() throws Exception {
    other.network().onRequest(PeerRpcService.JOIN, CompletableFuture::completedFuture);
    for (var words : new String[] {"GET / HTTP/1.1\r\n\r\n", "\0\0\0\u0012m"}) {
      try (var socket = new Socket(other.address().host(), other.address().port())) {
        socket.setSoTimeout(Math.toIntExact(PATIENCE.toMillis()));
        socket.getOutputStream().write(words.getBytes(UTF_8));
        socket.getOutputStream().write(new byte[17]);
        assertThat(socket.getInputStream().read()).isNegative();
      } catch (SocketException e) {
        assertThat(e).hasMessageContaining("reset");
      }
    }
    assertThat(get(ask(PeerRpcService.JOIN, new byte[3], PATIENCE))).hasSize(3);
  }

  @Test
  @Tag("long")
  void pingsKeepASlowRequestAliveWhenHeartbeatsAreRelayed() throws Exception {
    useRealClock();
    var late = CompletableFuture.delayedExecutor(2 * SILENCE.toMillis(), TimeUnit.MILLISECONDS);
    other
        .network()
        .onRequest(PeerRpcService.SHARD, body -> CompletableFuture.supplyAsync(() -> body, late));
    one.network().onHeartbeat(true);

    assertThat(get(ask(PeerRpcService.SHARD, new byte[] {7}, PATIENCE))).containsExactly(7);
  }
}
