package io.sampo.cluster.wire;

import io.sampo.storage.io.CpuQuota;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Fails pending requests to a dead peer long before they time out. A peer counts as dead if its
 * heartbeats stop or its port refuses connections. Where heartbeats are relayed, pings take their
 * place while a request is pending. Pauses of this process and delays of its event loops are not
 * blamed on other peers. Peers are named by their member ids. Thread-safe.
 *
 * <p>A peer whose disk hangs still sends heartbeats, so the cluster {@linkplain #setStalled names}
 * it. Requests that need its disk then fail. One that it may answer from memory fails only if it
 * was sent before, so that its caller can choose again.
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
   * If nothing arrives from a peer for this long (about three heartbeats), the peer is suspected:
   * requests that another peer can serve fail over.
   */
  static final Duration SILENCE = CpuQuota.OWN.stretch(Duration.ofMillis(700));

  /** If a liveness check runs late by this much, this process is assumed to have paused. */
  private static final Duration PAUSE_THRESHOLD = Duration.ofMillis(200);

  /**
   * The grace period after a pause of this process, such as a long GC. During it, missing
   * heartbeats do not mark a peer as dead.
   */
  private static final Duration GRACE = Duration.ofMillis(400);

  private static final Duration PROBE_TIMEOUT = Duration.ofMillis(200);

  /** Probes of a suspected peer are rare, because they queue up at the port of a paused process. */
  private static final Duration SUSPECT_PROBE_INTERVAL = Duration.ofSeconds(1);

  /**
   * A suspicion ends if nothing has checked it for this long, since nothing pings the peer then.
   */
  private static final Duration SUSPICION_EXPIRY = Duration.ofSeconds(1);

  private final LongSupplier nanoTime;
  private final Executor probeExecutor;
  private final LongConsumer ping;
  private final LongFunction<Optional<PeerAddress>> addresses;
  private final Supplier<CompletionStage<Void>> awaitReads;
  private final Map<Long, PeerContact> peers = new ConcurrentHashMap<>();
  private volatile long lastPauseNanos;
  private volatile boolean hasPaused;
  private volatile boolean usesPings;

  /** The time since which each peer's disk is known to hang. */
  private final Map<Long, Long> stalledSince = new ConcurrentHashMap<>();

  /**
   * What a request tolerates.
   *
   * @param maxSilence the time without any frame from the peer
   * @param needsDisk false if the peer may respond while its disk hangs
   */
  record Patience(Duration maxSilence, boolean needsDisk) {}

  /** The last contact with one peer, and the result of the last port probe. */
  private static final class PeerContact {
    final PingSchedule pings = new PingSchedule();
    volatile long nanos;
    volatile boolean trying;
    volatile long rejectedNanos;
    volatile boolean rejected;
    volatile long probedNanos;
    volatile long suspectedNanos;
    volatile boolean suspected;

    PeerContact(long nanos) {
      this.nanos = nanos;
      this.probedNanos = nanos;
    }
  }

  /**
   * Creates a detector.
   *
   * @param probeExecutor runs the port probes, which block briefly
   * @param addresses returns the address at which a member is expected
   * @param awaitReads completes once the frames that have reached this process are recorded
   */
  FailureDetector(
      LongSupplier nanoTime,
      Executor probeExecutor,
      LongConsumer ping,
      LongFunction<Optional<PeerAddress>> addresses,
      Supplier<CompletionStage<Void>> awaitReads) {
    this.awaitReads = awaitReads;
    this.nanoTime = nanoTime;
    this.probeExecutor = probeExecutor;
    this.ping = ping;
    this.addresses = addresses;
  }

  void usePings(boolean enabled) {
    usesPings = enabled;
  }

  /** Sets the peers whose disks hang, and for which requests should not wait. */
  void setStalled(Set<Long> members) {
    stalledSince.keySet().retainAll(members);
    members.forEach(member -> stalledSince.putIfAbsent(member, nanoTime.getAsLong()));
  }

  /** Records that a frame has arrived from a peer. */
  void recordActivity(long peer, long now) {
    var known = peers.get(peer);
    if (known == null) {
      peers.put(peer, new PeerContact(now));
    } else {
      known.nanos = now;
      known.suspected = false;
    }
  }

  /**
   * Returns true if a request has recently failed because the peer was silent, and it still is.
   * Each call also looks for a sign of life or a closed port, either of which ends the suspicion.
   */
  boolean checkSuspected(long peer) {
    var known = peers.get(peer);
    if (known == null || !known.suspected) {
      return false;
    }
    long now = nanoTime.getAsLong();
    if (now - known.suspectedNanos > SUSPICION_EXPIRY.toNanos()) {
      return false;
    }
    known.suspectedNanos = now;
    pingIfDue(peer, known, now);
    probeIfDue(peer, known, now, SUSPECT_PROBE_INTERVAL);
    return known.suspected;
  }

  /**
   * Fails a pending request with {@link PeerRequestException} if its peer refuses connections, or
   * exhausts its patience.
   */
  void watch(long peer, CompletableFuture<?> request, Patience patience) {
    later(new Watch(peer, request, nanoTime.getAsLong(), patience), FIRST_CHECK_DELAY);
  }

  private record Watch(
      long peer, CompletableFuture<?> request, long askedNanos, Patience patience) {}

  private void later(Watch watch, Duration pause) {
    long dueNanos = nanoTime.getAsLong() + pause.toNanos();
    CoarseTimeoutScheduler.later(
        pause, () -> !watch.request().isDone(), () -> check(watch, dueNanos));
  }

  private void check(Watch watch, long dueNanos) {
    var peer = watch.peer();
    var request = watch.request();
    long now = nanoTime.getAsLong();
    if (now - dueNanos > PAUSE_THRESHOLD.toNanos()) {
      lastPauseNanos = now;
      hasPaused = true;
    }
    var stalledNanos = stalledSince.get(peer);
    if (stalledNanos != null
        && (watch.patience().needsDisk() || watch.askedNanos() - stalledNanos < 0)) {
      request.completeExceptionally(
          PeerRequestException.stalled(peer, watch.patience().needsDisk()));
      return;
    }
    boolean grace = hasPaused && now - lastPauseNanos < GRACE.toNanos();
    var known = peers.computeIfAbsent(peer, _ -> new PeerContact(watch.askedNanos()));
    pingIfDue(peer, known, now);
    long heardNanos = known.nanos;
    long silentSinceNanos = known.pings.silentSinceNanos(heardNanos);
    long silence = now - silentSinceNanos;
    boolean silent = silence >= SILENCE.toNanos();
    if (!grace && silent && silence >= watch.patience().maxSilence().toNanos()) {
      awaitReads
          .get()
          .thenRunAsync(() -> failIfStillSilent(watch, known, heardNanos), probeExecutor);
      return;
    }
    if (known.rejected && known.rejectedNanos - silentSinceNanos > 0) {
      request.completeExceptionally(
          new PeerRequestException("connection refused by " + Hello.name(peer)));
      return;
    }
    if (silence >= PROBE_AFTER.toNanos()) {
      probeIfDue(peer, known, now, silent ? SUSPECT_PROBE_INTERVAL : Duration.ZERO);
    }
    later(watch, CHECK_INTERVAL);
  }

  /**
   * The peer's heartbeats may have been waiting in a socket that a busy event loop had not read.
   */
  private void failIfStillSilent(Watch watch, PeerContact known, long heardNanos) {
    if (known.nanos != heardNanos) {
      later(watch, CHECK_INTERVAL);
      return;
    }
    known.suspectedNanos = nanoTime.getAsLong();
    known.suspected = true;
    watch.request().completeExceptionally(PeerRequestException.silent(watch.peer(), true));
  }

  private void pingIfDue(long peer, PeerContact known, long now) {
    if (usesPings && known.pings.takeDue(known.nanos, now)) {
      ping.accept(peer);
    }
  }

  private void probeIfDue(long peer, PeerContact known, long now, Duration interval) {
    if (!known.trying && now - known.probedNanos >= interval.toNanos()) {
      known.trying = true;
      known.probedNanos = now;
      probeExecutor.execute(() -> tryPort(peer, known));
    }
  }

  private void tryPort(long peer, PeerContact known) {
    try (var socket = new Socket()) {
      var at = addresses.apply(peer).orElseThrow(UnknownHostException::new);
      socket.connect(new InetSocketAddress(at.host(), at.port()), (int) PROBE_TIMEOUT.toMillis());
      known.rejected = false;
    } catch (ConnectException _) {
      known.rejectedNanos = nanoTime.getAsLong();
      known.rejected = true;
      known.suspected = false;
    } catch (IOException _) {
      known.rejected = false; // inconclusive, so leave the decision to the heartbeat timeout
    } finally {
      known.trying = false;
    }
  }
}
