package io.sampo.lifetime;

import io.sampo.harness.Dice;
import io.sampo.harness.Violation;
import io.sampo.harness.Waits;
import io.sampo.peers.Peer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Kills and restarts the servers. A start is expensive, so lives that want a kill inside a request
 * gather here and send their requests together. The kill hits all other lives wherever they are.
 * Thread-safe.
 */
final class Outages implements AutoCloseable {
  private static final int NO_PEER = -1;
  private static final int MAX_KILL_MICROS = 12_000;

  /** Long enough for the others to give up on a peer. */
  private static final Duration MAX_ABSENCE = Duration.ofSeconds(7);

  private static final Duration MAX_RUN_UP = Duration.ofSeconds(2);

  /**
   * The permission to send one request.
   *
   * @param absent the peer that is down, or -1
   */
  record Turn(int epoch, int absent, Runnable done) {}

  /** The requests that wait for one outage. */
  private static final class Gathering {
    final CompletableFuture<Turn> beforeKill = new CompletableFuture<>();
    final CompletableFuture<Turn> afterKill = new CompletableFuture<>();
    int early;
    int late;
  }

  private final Servers servers;
  private final int quorum;
  private final Dice dice;
  private final Thread thread = Thread.ofPlatform().daemon().unstarted(this::run);
  private final Set<Object> expected = new HashSet<>();
  private Gathering next = new Gathering();
  private boolean closed;
  private @Nullable RuntimeException failure;

  /** Rises when an outage begins and when it ends, so it is odd during one. */
  private int epoch;

  /**
   * Creates the outages of a run.
   *
   * @param quorum the number of waiting lives that justifies a restart
   */
  Outages(Servers servers, int quorum, long seed) {
    this.servers = servers;
    this.quorum = quorum;
    this.dice = new Dice(seed);
  }

  void start() {
    thread.start();
  }

  /** Notes whether a life will still join an outage, so that nobody waits for one that won't. */
  synchronized void expect(Object life, boolean joins) {
    if (joins ? expected.add(life) : expected.remove(life)) {
      notifyAll();
    }
  }

  synchronized int epoch() {
    return epoch;
  }

  /** Returns whether there has been an outage at any time since that epoch. */
  synchronized boolean happenedSince(int earlier) {
    return earlier != epoch || epoch % 2 == 1;
  }

  /** Waits until all peers are up. */
  synchronized Turn awaitCalm() {
    while (epoch % 2 == 1 && failure == null) {
      await();
    }
    if (failure != null) {
      throw new Violation("the servers did not restart", String.valueOf(failure.getMessage()));
    }
    return new Turn(epoch, NO_PEER, () -> {});
  }

  /** Waits until just before the next kill or, if {@code late}, until a peer is down. */
  Turn join(boolean late) {
    CompletableFuture<Turn> turn;
    synchronized (this) {
      awaitCalm();
      next.late += late ? 1 : 0;
      next.early += late ? 0 : 1;
      turn = late ? next.afterKill : next.beforeKill;
      notifyAll();
    }
    return Waits.join(turn);
  }

  private void run() {
    for (var gathering = gather(); gathering != null; gathering = gather()) {
      try {
        interrupt(gathering);
      } catch (RuntimeException e) {
        fail(gathering, e);
        return;
      }
    }
  }

  private synchronized @Nullable Gathering gather() {
    while (!closed && next.early + next.late < Math.clamp(expected.size(), 1, quorum)) {
      await();
    }
    var gathering = next;
    next = new Gathering();
    return closed ? null : gathering;
  }

  private void interrupt(Gathering gathering) {
    var runUp = new CountDownLatch(gathering.early * dice.between(10, 60) / 100);
    gathering.beforeKill.complete(new Turn(epoch(), NO_PEER, runUp::countDown));
    Waits.await(() -> runUp.await(MAX_RUN_UP.toMillis(), TimeUnit.MILLISECONDS));
    Waits.pause(Duration.ofNanos(1_000L * dice.below(MAX_KILL_MICROS)));
    advance();
    var peers = servers.cluster.peers();
    int victim = dice.below(peers.size());
    switch (dice.below(8)) {
      case 0 -> servers.peer(victim).terminate();
      case 1 -> peers.forEach(Peer::kill);
      default -> servers.peer(victim).kill();
    }
    var absence = new CountDownLatch(gathering.late);
    gathering.afterKill.complete(new Turn(epoch(), victim, absence::countDown));
    Waits.await(() -> absence.await(MAX_ABSENCE.toMillis(), TimeUnit.MILLISECONDS));
    servers.start();
    advance();
  }

  private synchronized void advance() {
    epoch++;
    notifyAll();
  }

  private synchronized void fail(Gathering current, RuntimeException cause) {
    failure = cause;
    for (var gathering : List.of(current, next)) {
      gathering.beforeKill.completeExceptionally(cause);
      gathering.afterKill.completeExceptionally(cause);
    }
    notifyAll();
  }

  private synchronized void await() {
    Waits.await(this::wait);
  }

  /** Lets a running outage end, and starts no other. */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      notifyAll();
    }
    Waits.await(thread::join);
  }
}
