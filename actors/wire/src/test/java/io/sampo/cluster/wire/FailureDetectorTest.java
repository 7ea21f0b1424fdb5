package io.sampo.cluster.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FailureDetectorTest {
  private static final long PEER = 2;

  private final AtomicLong nanos = new AtomicLong();
  private final FailureDetector detector =
      new FailureDetector(
          nanos::get,
          Runnable::run,
          _ -> {},
          _ -> Optional.of(address()),
          () -> CompletableFuture.completedStage(null));
  @AutoClose private ServerSocket port;

  private PeerAddress address() {
    return new PeerAddress("127.0.0.1", port.getLocalPort());
  }

  @BeforeEach
  void suspectAPeer() throws IOException {
    port = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    detector.recordActivity(PEER, nanos.get());
    nanos.addAndGet(FailureDetector.SILENCE.toNanos());
    var request = new CompletableFuture<Void>();
    detector.watch(PEER, request, new FailureDetector.Patience(FailureDetector.SILENCE, false));

    assertThat(request)
        .failsWithin(Duration.ofMinutes(1))
        .withThrowableThat()
        .withMessageContaining("no heartbeats");
    assertThat(isSuspectedAfter(900)).isTrue();
    assertThat(isSuspectedAfter(900)).isTrue();
  }

  @Test
  void endsTheSuspicionWhenAFrameArrives() {
    detector.recordActivity(PEER, nanos.get());

    assertThat(isSuspectedAfter(0)).isFalse();
  }

  @Test
  void endsTheSuspicionWhenThePortCloses() throws IOException {
    port.close();

    assertThat(isSuspectedAfter(900)).isFalse();
  }

  @Test
  void forgetsASuspicionThatNothingChecks() {
    assertThat(isSuspectedAfter(1100)).isFalse();
  }

  @Test
  void aHungDiskFailsWhatNeedsItAndWhatWasSentBefore() {
    var earlierRead = watch(false);
    nanos.incrementAndGet();
    detector.setStalled(Set.of(PEER));
    var laterRead = watch(false);
    var write = watch(true);

    assertThat(List.of(earlierRead, write))
        .allSatisfy(request ->
            assertThat(request)
                .failsWithin(Duration.ofMinutes(1))
                .withThrowableThat()
                .withMessageContaining("hangs"));
    assertThat(laterRead.complete(null)).as("it still waits").isTrue();
  }

  private CompletableFuture<Void> watch(boolean needsDisk) {
    var request = new CompletableFuture<Void>();
    detector.recordActivity(PEER, nanos.get());
    detector.watch(PEER, request, new FailureDetector.Patience(FailureDetector.SILENCE, needsDisk));
    return request;
  }

  private boolean isSuspectedAfter(long millis) {
    nanos.addAndGet(Duration.ofMillis(millis).toNanos());
    return detector.checkSuspected(PEER);
  }
}
