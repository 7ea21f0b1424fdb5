package io.sampo.cluster.wire;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Fails pending requests to a dead peer long before they time out. A peer counts as dead if its
 * heartbeats stop or its port refuses connections. Where heartbeats are relayed, pings take their
 * place while a request is pending. Pauses of this process are detected and not blamed on other
 * peers. Thread-safe.
 */
final class FailureDetector {
  /**
   * How long a request may be pending before the detector first checks whether its peer is alive.
   * Most requests complete sooner.
   */
  private static final Duration FIRST_CHECK_DELAY = Duration.ofMillis(150);

  private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

  /**
   * If nothing arrives from a peer for this long, the detector tries to connect to its port. This
   * is slightly longer than the heartbeat interval.
   */
  private static final Duration PROBE_AFTER = Duration.ofMillis(250);

  /**
   * If nothing arrives from a peer for this long (about three heartbeats), the peer is considered
   * paused or partitioned.
   */
  private static final Duration SILENCE = Duration.ofMillis(700);

  /** If a liveness check runs late by this much, this process is assumed to have paused. */
  private static final Duration PAUSE_THRESHOLD = Duration.ofMillis(200);

  /**
   * The grace period after a pause of this process, such as a long GC. During it, missing
   * heartbeats do not mark a peer as dead.
   */
  private static final Duration GRACE = Duration.ofMillis(400);

  private static final Duration PROBE_TIMEOUT = Duration.ofMillis(200);

  private final LongSupplier nanoTime;
  private final Executor probeExecutor;
  private final Consumer<PeerAddress> ping;
  private final Map<PeerAddress, PeerContact> peers = new ConcurrentHashMap<>();
  private volatile long lastStallNanos;
  private volatile boolean stalled;
  private volatile boolean usesPings;

  /** The last contact with one peer, and the result of the last port probe. */
  private static final class PeerContact {
    final PingSchedule pings = new PingSchedule();
    volatile long nanos;
    volatile boolean trying;
    volatile long rejectedNanos;
    volatile boolean rejected;

    PeerContact(long nanos) {
      this.nanos = nanos;
    }
  }

  /** Creates a detector; {@code probeExecutor} runs the port probes, which block briefly. */
  FailureDetector(LongSupplier nanoTime, Executor probeExecutor, Consumer<PeerAddress> ping) {
    this.nanoTime = nanoTime;
    this.probeExecutor = probeExecutor;
    this.ping = ping;
  }

  void usePings(boolean enabled) {
    usesPings = enabled;
  }

  /** Records that a frame has arrived from a peer. */
  void recordActivity(PeerAddress peer) {
    long now = nanoTime.getAsLong();
    var known = peers.get(peer);
    if (known == null) {
      peers.put(peer, new PeerContact(now));
    } else {
      known.nanos = now;
    }
  }

  /** Fails a pending request with {@link PeerRequestException} if its peer is found dead. */
  void watch(PeerAddress peer, CompletableFuture<?> request) {
    later(peer, request, nanoTime.getAsLong(), FIRST_CHECK_DELAY);
  }

  private void later(
      PeerAddress peer, CompletableFuture<?> request, long askedNanos, Duration pause) {
    long dueNanos = nanoTime.getAsLong() + pause.toNanos();
    CoarseTimeoutScheduler.later(
        pause, () -> !request.isDone(), () -> check(peer, request, askedNanos, dueNanos));
  }

  private void check(
      PeerAddress peer, CompletableFuture<?> request, long askedNanos, long dueNanos) {
    long now = nanoTime.getAsLong();
    if (now - dueNanos > PAUSE_THRESHOLD.toNanos()) {
      lastStallNanos = now;
      stalled = true;
    }
    boolean grace = stalled && now - lastStallNanos < GRACE.toNanos();
    var known = peers.computeIfAbsent(peer, _ -> new PeerContact(askedNanos));
    if (usesPings && known.pings.takeDue(known.nanos, now)) {
      ping.accept(peer);
    }
    long silentSinceNanos = known.pings.silentSinceNanos(known.nanos);
    long silence = now - silentSinceNanos;
    if (!grace && silence >= SILENCE.toNanos()) {
      request.completeExceptionally(new PeerRequestException(peer + " sends no heartbeats"));
      return;
    }
    if (known.rejected && known.rejectedNanos - silentSinceNanos > 0) {
      request.completeExceptionally(new PeerRequestException("connection refused by " + peer));
      return;
    }
    if (silence >= PROBE_AFTER.toNanos() && !known.trying) {
      known.trying = true;
      probeExecutor.execute(() -> tryPort(peer, known));
    }
    later(peer, request, askedNanos, CHECK_INTERVAL);
  }

  private void tryPort(PeerAddress peer, PeerContact known) {
    try (var socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(peer.host(), peer.port()), (int) PROBE_TIMEOUT.toMillis());
      known.rejected = false;
    } catch (ConnectException _) {
      known.rejectedNanos = nanoTime.getAsLong();
      known.rejected = true;
    } catch (IOException _) {
      known.rejected = false; // inconclusive, so leave the decision to the heartbeat timeout
    } finally {
      known.trying = false;
    }
  }
}
