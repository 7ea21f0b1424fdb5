package io.sampo.cluster.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests who is reached over real connections. Time passes only when a test says so. */
@Timeout(120)
class IdentityCheckTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final Duration BACKOFF = Duration.ofMillis(100);
  private static final UUID FOREIGN = new UUID(9, 9);

  private final AtomicLong nanos = new AtomicLong();
  private final Map<Long, PeerAddress> registry = new ConcurrentHashMap<>();
  private final List<PeerNetwork> started = new ArrayList<>();
  private final List<PeerNetwork> served = new CopyOnWriteArrayList<>();
  private final PeerNetwork first = member(1);

  @AfterEach
  void stop() {
    started.parallelStream().forEach(PeerNetwork::close);
  }

  /** Starts a stranger that answers every request with its run. */
  private PeerNetwork stranger() {
    var network = PeerNetwork.start(TestPeer.settings(0), LIMIT, nanos::get);
    for (var service :
        List.of(PeerRpcService.PROPOSE, PeerRpcService.BACKUP, PeerRpcService.JOIN)) {
      network.onRequest(
          service,
          _ -> {
            served.add(network);
            return CompletableFuture.completedStage(network.run().toString().getBytes(UTF_8));
          });
    }
    network.follow(
        new MemberDirectory(
            member -> Optional.ofNullable(registry.get(member)),
            address ->
                registry.keySet().stream()
                    .filter(id -> address.equals(registry.get(id)))
                    .findAny()));
    started.add(network);
    return network;
  }

  /** Starts a run of a member. The first one is registered. */
  private PeerNetwork member(long id) {
    var network = stranger();
    network.identify(TestPeer.CLUSTER, id);
    registry.putIfAbsent(id, network.address());
    return network;
  }

  private CompletionStage<byte[]> ask(PeerNetwork from, long to) {
    nanos.addAndGet(BACKOFF.toNanos());
    return from.ask(to, PeerRpcService.PROPOSE, new byte[0], PATIENCE);
  }

  private static void assertAnsweredBy(CompletionStage<byte[]> request, PeerNetwork peer) {
    assertThat(request.toCompletableFuture().join())
        .asString(UTF_8)
        .isEqualTo(peer.run().toString());
  }

  private static void assertNotSent(CompletionStage<byte[]> request, String reason) {
    assertThat(request)
        .failsWithin(PATIENCE)
        .withThrowableThat()
        .havingCause()
        .withMessageContaining(reason)
        .isInstanceOfSatisfying(
            PeerRequestException.class, error -> assertThat(error.mayHaveArrived()).isFalse());
  }

  /** Repeats a request until it is answered, at most {@code attempts} times. */
  private byte[] askUntilAnswered(PeerNetwork from, long to, int attempts) {
    for (int i = 1; i < attempts; i++) {
      var answer = ask(from, to).exceptionally(_ -> new byte[0]).toCompletableFuture().join();
      if (answer.length > 0) {
        return answer;
      }
    }
    return ask(from, to).toCompletableFuture().join();
  }

  @Test
  void anotherMemberAtTheAddressGetsNothingAndIsNamed() {
    var second = member(2);
    registry.put(3L, second.address());

    assertNotSent(ask(first, 3), "peer 2 answers at " + second.address() + " instead of peer 3");

    assertThat(served).isEmpty();
    assertThat(first.announcedProtocol(3)).isEmpty();
    assertThat(first.failureOf(3).orElseThrow().error().reason()).startsWith("peer 2 answers");

    registry.remove(3L);
    var third = member(3);
    assertAnsweredBy(ask(first, 3), third);
    assertThat(first.failureOf(3)).isEmpty();
  }

  @Test
  void theSameMemberIdOfAnotherClusterIsRefusedInBothDirections() {
    var foreign = stranger();
    foreign.identify(FOREIGN, 2);
    registry.put(2L, foreign.address());

    assertNotSent(ask(first, 2), "peer 2 of another cluster answers");
    assertNotSent(ask(foreign, 1), "peer 1 of another cluster answers");

    assertThat(served).isEmpty();
    assertThat(first.liveRunOf(2)).isEmpty();
  }

  @Test
  void aPeerIsReachedAsAMemberOnlyOnceItIsIdentified() {
    var second = stranger();
    registry.put(2L, second.address());
    assertNotSent(ask(first, 2), "has not started as a member");
    assertNotSent(ask(second, 1), "does not act as a member");

    second.identify(TestPeer.CLUSTER, 2);

    assertAnsweredBy(ask(first, 2), second);
    assertThat(first.liveRunOf(2)).contains(second.run());
  }

  @Test
  void anAddressServesOnlyTheOpenServicesAndRevealsNoRun() {
    var second = member(2);
    var foreign = stranger();
    foreign.identify(FOREIGN, 2);

    for (var other : List.of(stranger(), foreign, second)) {
      assertAnsweredBy(askAt(first, other, PeerRpcService.JOIN), other);
      assertAnsweredBy(askAt(other, first, PeerRpcService.JOIN), first);
      assertThat(askAt(other, first, PeerRpcService.PROPOSE))
          .failsWithin(PATIENCE)
          .withThrowableThat()
          .withMessageContaining("not a member");
    }
    assertThat(first.liveRunOf(2)).isEmpty();
  }

  @Test
  void overlappingRequestsToAnAddressShareAConnectionThatEndsWithThem() throws IOException {
    try (var port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var at = new PeerAddress("127.0.0.1", port.getLocalPort());
      first.ask(at, PeerRpcService.JOIN, new byte[0], PATIENCE);
      first.ask(at, PeerRpcService.JOIN, new byte[0], PATIENCE);
      try (var old = port.accept()) {
        read(old);
        write(old, new Frame(Frame.Kind.ECHO, (byte) 0, 14, 0, 1, new byte[0]));
        assertThat(read(old).kind()).isEqualTo(Frame.Kind.HELLO);
        write(old, Frame.hello(Hello.stranger(new UUID(5, 5), at), Verdict.ACCEPTED));
        var requests = List.of(read(old), read(old));
        for (var request : requests) {
          write(old, new Frame(Frame.Kind.ANSWER, (byte) 0, request.number(), 0, 1, new byte[0]));
        }

        // A connection that stayed open would send keep-alive requests.
        assertThat(old.getInputStream().read()).isNegative();
      }
    }
  }

  private static CompletionStage<byte[]> askAt(
      PeerNetwork from, PeerNetwork to, PeerRpcService service) {
    return from.ask(to.address(), service, new byte[0], PATIENCE);
  }

  @Test
  void aHelloSuppliesAnAddressThatTheRegistryLacks() {
    registry.put(2L, new PeerAddress("127.0.0.1", FreePortAllocator.next()));
    var moved = member(2);

    assertAnsweredBy(ask(moved, 1), first);

    assertAnsweredBy(ask(first, 2), moved);
  }

  @Test
  void peersWhoseAddressesHaveRotatedFindEachOther() {
    var second = member(2);
    var third = member(3);
    registry.putAll(Map.of(1L, second.address(), 2L, third.address(), 3L, first.address()));

    assertThat(askUntilAnswered(first, 2, 3)).asString(UTF_8).isEqualTo(second.run().toString());
    assertThat(askUntilAnswered(first, 3, 3)).asString(UTF_8).isEqualTo(third.run().toString());
  }

  @Test
  void aWrongHintCostsOneAttempt() {
    var second = member(2);
    first.suggestAddress(2, member(3).address());

    assertNotSent(ask(first, 2), "peer 3 answers");
    assertAnsweredBy(ask(first, 2), second);
  }

  @Test
  void aCopyOfALiveMemberRedirectsNothingAndIsToldToStop() {
    var original = member(2);
    assertAnsweredBy(ask(original, 1), first);
    var copy = member(2);

    assertNotSent(ask(copy, 1), "still waits for this peer's previous process");
    assertThat(copy.isContested()).isTrue();
    first.suggestAddress(2, copy.address());
    assertAnsweredBy(first.ask(2, PeerRpcService.BACKUP, new byte[0], PATIENCE), original);

    nanos.addAndGet(LIMIT.toNanos());
    assertAnsweredBy(ask(original, 1), first);
    assertNotSent(ask(copy, 1), "is in contact with another process of this peer");
    assertThat(copy.whenSuperseded()).succeedsWithin(PATIENCE);
    assertThat(original.whenSuperseded().toCompletableFuture()).isNotDone();
    assertThat(first.liveRunOf(2)).contains(original.run());
  }

  @Test
  void aRestartIsAcceptedWithoutWaitingForTheSilenceLimit() {
    var before = member(2);
    before.onRequest(PeerRpcService.PROPOSE, _ -> new CompletableFuture<>());
    var pending = ask(first, 2);
    before.close();
    assertThat(pending).failsWithin(PATIENCE);
    while (first.liveRunOf(2).isPresent()) {
      Thread.onSpinWait();
    }
    var after = member(2);

    assertAnsweredBy(ask(after, 1), first);
    assertAnsweredBy(ask(first, 2), after);
  }

  @Test
  void aPausedRunIsReplacedAfterTheSilenceLimitAndToldWhenItResumes() throws IOException {
    var pausedRun = new UUID(5, 5);
    try (var paused = connectAs(pausedRun)) {
      assertThat(read(paused).service()).isEqualTo(Verdict.ACCEPTED.code());
      var copy = member(2);
      assertNotSent(ask(copy, 1), "still waits");

      nanos.addAndGet(LIMIT.toNanos());
      assertAnsweredBy(ask(copy, 1), first);
      assertThat(first.liveRunOf(2)).contains(copy.run());
      paused.getInputStream().readAllBytes(); // ends when its connection is closed
    }
    try (var resumed = connectAs(pausedRun)) {
      assertThat(read(resumed).service()).isEqualTo(Verdict.REPLACED.code());
    }
  }

  /** Connects to the first member as a run of the second, up to the reply to its Hello. */
  private Socket connectAs(UUID run) throws IOException {
    var socket = greet(PeerProtocolVersions.MIN_SUPPORTED);
    write(socket, Frame.hello(new Hello(TestPeer.CLUSTER, 2, run, new PeerAddress("old", 1)), 1));
    return socket;
  }

  private Socket greet(int protocol) throws IOException {
    var socket = new Socket(first.address().host(), first.address().port());
    socket.setSoTimeout(Math.toIntExact(PATIENCE.toMillis()));
    write(
        socket, new Frame(Frame.Kind.GREETING, (byte) 2, protocol, 0, 1, "old:1".getBytes(UTF_8)));
    assertThat(read(socket).kind()).isEqualTo(Frame.Kind.ECHO);
    return socket;
  }

  @Test
  void anUnsupportedReleaseIsNotAsked() throws IOException {
    try (var port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      registry.put(2L, new PeerAddress("127.0.0.1", port.getLocalPort()));
      var request = ask(first, 2);
      try (var old = port.accept()) {
        assertThat(read(old).kind()).isEqualTo(Frame.Kind.GREETING);
        write(old, new Frame(Frame.Kind.ECHO, (byte) 0, 13, 0, 1, new byte[0]));

        assertNotSent(request, "runs a release older than 0.6.0");
        assertThat(old.getInputStream().readAllBytes()).isEmpty();
        assertThat(first.announcedProtocol(2)).isEmpty();
      }
    }
  }

  @Test
  void theControlPortAdmitsOnlyTheLiveRunOfAMemberThatWantsThisHost() {
    var original = member(2);
    assertAnsweredBy(ask(original, 1), first);
    var foreign = stranger();
    foreign.identify(FOREIGN, 3);
    var host = first.address().host();

    assertThat(isAdmitted(original, host)).isTrue();
    assertThat(isAdmitted(original, "other")).isFalse();
    assertThat(List.of(member(2), foreign, stranger())).noneMatch(peer -> isAdmitted(peer, host));
    assertThat(first.controlPortGuard().admits(new byte[3])).isFalse();
  }

  private boolean isAdmitted(PeerNetwork caller, String host) {
    return first.controlPortGuard().admits(caller.controlPortGuard().introduce(host, 1));
  }

  @Test
  void aHelloKeepsItsReleasedBytesAndMayGrow() {
    var hello = new Hello(new UUID(1, 2), 3, new UUID(4, 5), new PeerAddress("a", 6));
    var bytes = "%016x%016x%016x%016x%016x".formatted(1, 2, 3, 4, 5) + "0003" + "613a36";

    assertThat(hello.toBytes()).asHexString().isEqualToIgnoringCase(bytes);
    assertThat(Hello.read(HexFormat.of().parseHex(bytes + "ff"))).isEqualTo(hello);
  }

  private static void write(Socket socket, Frame frame) throws IOException {
    var channel = Channels.newChannel(socket.getOutputStream());
    for (var buffer : frame.toBuffers()) {
      channel.write(buffer);
    }
  }

  /** Reads the header of the next frame that is no keep-alive request. */
  private static Frame read(Socket socket) throws IOException {
    var in = new DataInputStream(socket.getInputStream());
    var bytes = in.readNBytes(in.readInt());
    var frame =
        new Frame(
            Frame.Kind.of(bytes[0]),
            bytes[1],
            ByteBuffer.wrap(bytes).getLong(2),
            0,
            1,
            new byte[0]);
    return frame.kind() == Frame.Kind.PROBE ? read(socket) : frame;
  }
}
