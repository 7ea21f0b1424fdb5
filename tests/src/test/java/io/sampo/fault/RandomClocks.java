package io.sampo.fault;

import io.sampo.harness.Dice;
import io.sampo.harness.Workers;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.PeerClock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Makes the wall clocks of peers jump forwards and backwards, regardless of other faults. A clock
 * stays skewed until its next jump.
 */
final class RandomClocks {
  private static final Duration MAX_PAUSE = Duration.ofSeconds(6);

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
  private final Dice dice;
  private final List<String> log = new CopyOnWriteArrayList<>();

  /** Affects only those of the peers that have a {@link PeerClock}. */
  RandomClocks(List<Peer> peers, long seed) {
    this.peers = peers.stream().filter(peer -> peer.clock().isPresent()).toList();
    this.dice = new Dice(seed * 86_413L);
  }

  void start(Workers workers) {
    if (!peers.isEmpty()) {
      workers.repeat(_ -> jump());
    }
  }

  private Duration jump() {
    var peer = dice.pick(peers);
    var offset = dice.pick(OFFSETS).multipliedBy(dice.oneIn(2) ? 1 : -1);
    peer.clock().orElseThrow().setOffset(offset);
    log.add("[%.1f] %s %+d ms".formatted(System.nanoTime() / 1e6, peer, offset.toMillis()));
    return dice.upTo(MAX_PAUSE);
  }

  /** Sets all clocks right, once the jumps have stopped. */
  void reset() {
    peers.forEach(peer -> peer.clock().orElseThrow().setOffset(Duration.ZERO));
  }

  int jumps() {
    return log.size();
  }

  /** Returns the timeline of the jumps, in milliseconds. */
  String log() {
    return String.join("\n", log);
  }

  /**
   * Waits, after {@link #reset}, until no peer remembers a skew that would affect a later round.
   */
  void awaitAgreement(LocalCluster cluster) {
    for (var peer : jumps() > 0 ? cluster.peers() : List.<Peer>of()) {
      cluster.await(
          "agreement of the clocks",
          () -> peer.get("/issues"),
          issues -> issues.isOk() && !issues.text().contains("CLOCK_SKEW"));
    }
  }
}
