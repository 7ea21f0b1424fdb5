package io.sampo.cluster.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests which stalls fail a replication request, whose failure costs a replica its state. */
@Timeout(120)
class PeerStallTest {
  private static final long LEADER = 1;
  private static final long REPLICA = 2;
  private static final String HOST = "127.0.0.1";
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final Duration SILENCE_LIMIT = Duration.ofMillis(1500);

  private final AtomicLong nanos = new AtomicLong();
  private final Semaphore heartbeats = new Semaphore(0);
  private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
  private final PeerNetwork leader =
      PeerNetwork.start(TestPeer.settings(0), SILENCE_LIMIT, nanos::get);

  /** The replica's advertised port. Like that of a paused process, it is open but never read. */
  private ServerSocket port;

  private PeerNetwork replica;

  @BeforeEach
  void blockTheEventLoopInTheFirstHeartbeat() throws IOException, InterruptedException {
    port = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    var address = new PeerAddress(HOST, port.getLocalPort());
    replica =
        PeerNetwork.start(
            new NetworkSettings(
                address, HOST, 0, PATIENCE, Optional.empty(), PeerAuthenticationPolicy.NONE),
            SILENCE_LIMIT,
            nanos::get);
    leader.identify(TestPeer.CLUSTER, LEADER);
    replica.identify(TestPeer.CLUSTER, REPLICA);
    replica.suggestAddress(LEADER, leader.address());
    leader.onMessage(
        PeerRpcService.HEARTBEAT,
        _ -> {
          heartbeats.release();
          unblocked.join();
        });
    sendHeartbeat();
    heartbeats.acquire();
  }

  @AfterEach
  void stop() throws IOException {
    unblocked.complete(null);
    leader.close();
    replica.close();
    port.close();
  }

  @Test
  void replicationWaitsForTheSilenceLimitWhileReadsFailOver() {
    unblocked.complete(null);
    replica.close();
    nanos.set(SILENCE_LIMIT.minusMillis(1).toNanos());

    var write = replicate();
    assertSilent(leader.askUnlessSuspected(REPLICA, PeerRpcService.SHARD, new byte[0], PATIENCE));
    letTheDetectorRun();
    assertThat(write).isNotDone();

    nanos.set(SILENCE_LIMIT.toNanos());
    assertSilent(write);
  }

  @Test
  void unreadHeartbeatsAreNoSilence() throws InterruptedException {
    sendHeartbeat();
    nanos.set(SILENCE_LIMIT.multipliedBy(2).toNanos());

    var write = replicate();
    letTheDetectorRun();
    unblocked.complete(null);
    heartbeats.acquire();
    letTheDetectorRun();

    assertThat(write).isNotDone();
  }

  private void sendHeartbeat() {
    replica.tell(LEADER, PeerRpcService.HEARTBEAT, new byte[0]);
  }

  private CompletableFuture<byte[]> replicate() {
    return leader
        .askTwoPhase(REPLICA, PeerRpcService.COPY, new byte[0], false, PATIENCE)
        .first()
        .toCompletableFuture();
  }

  /** Waits for a timer that the detector's thread runs after several checks. */
  private static void letTheDetectorRun() {
    var elapsed = new CompletableFuture<Void>();
    CoarseTimeoutScheduler.later(Duration.ofMillis(300), () -> true, () -> elapsed.complete(null));
    elapsed.join();
  }

  private static void assertSilent(CompletionStage<byte[]> request) {
    assertThat(request)
        .failsWithin(PATIENCE)
        .withThrowableThat()
        .withMessageContaining("no heartbeats");
  }
}
