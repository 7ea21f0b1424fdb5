package io.sampo.fault;

import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.PeerClock;
import io.sampo.peers.RequestOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Makes the wall clocks of peers jump forwards and backwards, regardless of other faults. A clock
 * stays skewed until its next jump.
 */
final class RandomClocks implements AutoCloseable {
  private static final int MAX_PAUSE_MILLIS = 6_000;

  /** On both sides of the skew that peers correct (10 s), and of their ten-minute windows. */
  private static final List<Duration> OFFSETS =
      List.of(
          Duration.ZERO,
          Duration.ofMillis(300),
          Duration.ofSeconds(3),
          Duration.ofSeconds(9),
          Duration.ofMinutes(1),
          Duration.ofHours(1));

  private final List<Peer> peers;
  private final Random random;
  private final List<String> log = new CopyOnWriteArrayList<>();
  private final CountDownLatch over = new CountDownLatch(1);
  private final Thread thread = new Thread(this::work, "clocks");

  /** Affects only those of the peers that have a {@link PeerClock}. */
  RandomClocks(List<Peer> peers, long seed) {
    this.peers = peers.stream().filter(peer -> peer.clock().isPresent()).toList();
    this.random = new Random(seed * 86_413L);
  }

  void start() {
    if (!peers.isEmpty()) {
      thread.start();
    }
  }

  private void work() {
    try {
      while (!over.await(random.nextInt(MAX_PAUSE_MILLIS), TimeUnit.MILLISECONDS)) {
        var peer = peers.get(random.nextInt(peers.size()));
        var offset =
            OFFSETS.get(random.nextInt(OFFSETS.size())).multipliedBy(random.nextBoolean() ? 1 : -1);
        peer.clock().orElseThrow().setOffset(offset);
        log.add("[%.1f] %s %+d ms".formatted(System.nanoTime() / 1e6, peer, offset.toMillis()));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  int jumps() {
    return log.size();
  }

  /** Returns the timeline of the jumps, in milliseconds. */
  String log() {
    return String.join("\n", log);
  }

  /**
   * Waits, after {@link #close}, until no peer remembers a skew that would affect a later round.
   */
  void awaitAgreement(LocalCluster cluster) {
    if (jumps() > 0) {
      cluster.awaitTrue(
          "agreement of the clocks",
          HistoryRound.HANG_LIMIT,
          () -> cluster.peers().stream().allMatch(RandomClocks::seesNoSkew));
    }
  }

  private static boolean seesNoSkew(Peer peer) {
    return peer.get("/issues") instanceof RequestOutcome.Responded given
        && given.isOk()
        && !given.text().contains("CLOCK_SKEW");
  }

  /** Stops the jumps and sets all clocks right. */
  @Override
  public void close() {
    over.countDown();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    peers.forEach(peer -> peer.clock().orElseThrow().setOffset(Duration.ZERO));
  }
}
