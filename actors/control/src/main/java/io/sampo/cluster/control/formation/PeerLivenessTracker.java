package io.sampo.cluster.control.formation;

import io.sampo.cluster.control.formation.Heartbeat.Control;
import io.sampo.cluster.control.formation.HeartbeatBundle.Relayed;
import io.sampo.cluster.raft.MemberId;
import io.sampo.shard.model.PeerHealth;
import io.sampo.storage.io.CpuQuota;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Keeps the other members' latest heartbeats, and derives their {@link PeerHealth} from them. It
 * detects pauses of its own process, so that it does not blame them on other peers. Thread-safe;
 * times are in {@code System.nanoTime} units.
 */
public final class PeerLivenessTracker {
  /**
   * The threshold for detecting a pause of this process, such as a GC pause. A longer gap between
   * two heartbeat ticks counts as a pause.
   */
  private static final Duration STALL = Duration.ofMillis(500);

  /** After a pause of this process, no peer is declared failed for this long. */
  private static final Duration GRACE = Duration.ofMillis(700);

  /**
   * How long this peer waits for heartbeats after it starts or resumes from a process pause. After
   * that, it assumes a network partition.
   */
  private static final Duration WAKE_UP_GRACE = Duration.ofSeconds(3);

  /** A peer whose Raft thread has not run for this long cannot apply metadata changes. */
  private static final Duration RAFT_STALL_TIMEOUT = CpuQuota.OWN.stretch(Duration.ofSeconds(8));

  /** The failure timeouts without a Raft leader that are more than an election explains. */
  static final int MAX_LEADERLESS_TIMEOUTS = 3;

  /**
   * Extends the timeout of a relayed heartbeat: one interval per relay and one to switch relays.
   */
  private static final Duration RELAY_ALLOWANCE = HeartbeatExchange.PERIOD.multipliedBy(3);

  /** Several heartbeat intervals, so that heartbeats that were under way do not fill it. */
  private static final Duration MIN_OVERLAP = Duration.ofSeconds(1);

  private final Duration failureTimeout;
  private final PeerClockSkewTracker clocks = new PeerClockSkewTracker();
  private final Map<Long, LastHeartbeat> lastHeartbeats = new HashMap<>();
  private final Map<Long, MemberId> systemOwners = new HashMap<>();
  private final List<Runnable> stallListeners = new CopyOnWriteArrayList<>();
  private final List<Runnable> beatListeners = new CopyOnWriteArrayList<>();
  private final AtomicInteger runningListeners = new AtomicInteger();
  private volatile long beatNanos;
  private volatile boolean beats;
  private volatile long wokeNanos;
  private long lastTickNanos;
  private boolean ticked;
  private long graceUntilNanos;
  private long stalls;

  /** The latest heartbeat and clock offset of one member. */
  private static final class LastHeartbeat {
    long nanos;
    Heartbeat heartbeat;
    boolean relayed;

    /** Whether the process that sent the heartbeat has since said farewell. */
    boolean hasStopped;

    long ledNanos;

    /** When the member was first heard after any silence. */
    long heardSinceNanos;

    /** When the member was first heard with its current report, after any silence. */
    long reportedNanos;

    /** The member's wall clock, relative to this peer's. */
    final PeerClockSkewTracker.Clock clock;

    LastHeartbeat(Heartbeat heartbeat, long nowNanos) {
      this.heartbeat = heartbeat;
      this.nanos = nowNanos;
      this.ledNanos = nowNanos;
      this.heardSinceNanos = nowNanos;
      this.reportedNanos = nowNanos;
      this.clock = new PeerClockSkewTracker.Clock(nowNanos);
    }

    /**
     * Advances the recorded heartbeat times by the length of a local process pause, so that the
     * pause does not make the other peer look unresponsive.
     */
    void shift(long gapNanos, long nowNanos) {
      nanos += gapNanos;
      ledNanos += gapNanos;
      if (nanos - nowNanos > 0) {
        nanos = nowNanos;
      }
    }
  }

  /**
   * Creates a detector that declares a peer failed after {@code failureTimeout} without a
   * heartbeat.
   */
  public PeerLivenessTracker(Duration failureTimeout) {
    this.failureTimeout = failureTimeout;
  }

  /** Returns the peers' wall clocks, as estimated from heartbeats. */
  public PeerClockSkewTracker clocks() {
    return clocks;
  }

  /** Records a received heartbeat; {@code clockMillis} is this peer's wall clock. */
  public synchronized void recordHeartbeat(Heartbeat heartbeat, long nowNanos, long clockMillis) {
    store(heartbeat, false, nowNanos, clockMillis);
    clocks.recordHeartbeat(heartbeat.from().peer(), heartbeat.clockMillis(), clockMillis, nowNanos);
  }

  /**
   * Records a relayed heartbeat unless a later one is known. The times are those of its arrival at
   * the first relay, on this peer's clocks.
   */
  synchronized void recordRelayed(Heartbeat heartbeat, long nanos, long clockMillis) {
    var known = lastHeartbeats.get(heartbeat.from().value());
    // A second copy seems later by its time on the network, so compare the sender's clock too.
    if (known == null
        || (nanos - known.nanos > 0 && heartbeat.clockMillis() != known.heartbeat.clockMillis())) {
      store(heartbeat, true, nanos, clockMillis);
      clocks.recordClock(heartbeat.from().peer(), heartbeat.clockMillis(), nanos);
    }
  }

  /** Records that the member has stopped in order, which holds until its next heartbeat. */
  synchronized void recordFarewell(MemberId member) {
    var known = lastHeartbeats.get(member.value());
    if (known != null) {
      known.hasStopped = true;
    }
  }

  /** Returns true if the member has stopped in order, and has not been heard since. */
  public synchronized boolean hasStopped(MemberId member) {
    var known = lastHeartbeats.get(member.value());
    return known != null && known.hasStopped;
  }

  /** See {@link Heartbeat#isWitness}. */
  public boolean isWitness(Heartbeat heartbeat) {
    return heartbeat.isWitness(failureTimeout);
  }

  /** Returns the member's latest heartbeat with its age, if the member is alive. */
  synchronized Optional<Relayed> toRelay(MemberId member, long nowNanos) {
    return heartbeat(member, nowNanos)
        .map(last -> last.control().filter(Control::up).isPresent() ? last : last.withoutAddress())
        .map(last -> new Relayed(last, (int) age(member, nowNanos).orElseThrow().toMillis()));
  }

  private boolean isRecent(LastHeartbeat known, long nowNanos) {
    return nowNanos - known.nanos
        < failureTimeout.toNanos() + (known.relayed ? RELAY_ALLOWANCE.toNanos() : 0);
  }

  private void store(Heartbeat heartbeat, boolean relayed, long nowNanos, long clockMillis) {
    var known =
        lastHeartbeats.computeIfAbsent(
            heartbeat.from().value(), _ -> new LastHeartbeat(heartbeat, nowNanos));
    if (!isRecent(known, nowNanos)) {
      known.heardSinceNanos = nowNanos;
    }
    if (!isRecent(known, nowNanos) || !known.heartbeat.report().equals(heartbeat.report())) {
      known.reportedNanos = nowNanos;
    }
    known.nanos = nowNanos;
    known.heartbeat = heartbeat;
    known.relayed = relayed;
    known.hasStopped = false;
    known.ledNanos = heartbeat.led() ? nowNanos : known.ledNanos;
    known.clock.read(heartbeat.clockMillis() - clockMillis, nowNanos);
    heartbeat.control().ifPresent(control -> systemOwners.put(control.uid(), heartbeat.from()));
  }

  /**
   * Registers a listener for detected pauses of this process. A listener that may be slow needs an
   * executor with another thread: a late heartbeat counts as a pause, and would call it again.
   */
  public void onStall(Executor executor, Runnable listener) {
    stallListeners.add(() -> {
      runningListeners.incrementAndGet();
      executor.execute(() -> {
        try {
          listener.run();
        } finally {
          runningListeners.decrementAndGet();
        }
      });
    });
  }

  /** Registers a short callback that the heartbeat thread runs once per heartbeat interval. */
  public void onBeat(Runnable listener) {
    beatListeners.add(listener);
  }

  /** Called once per heartbeat interval; detects pauses of this process. */
  public void tick(long nowNanos) {
    if (beat(nowNanos)) {
      stallListeners.forEach(Runnable::run);
    }
    beatListeners.forEach(Runnable::run);
    beatNanos = nowNanos;
    beats = true;
  }

  /**
   * Returns false if this process has just resumed from a pause, such as a long GC, and the pause
   * listeners have not finished yet. Requests can arrive before that.
   */
  public boolean isAwake(long nowNanos) {
    // The beat is read first, because a tick counts its listeners before it publishes its time.
    return !beats || (nowNanos - beatNanos <= STALL.toNanos() && runningListeners.get() == 0);
  }

  /** Returns true within 3 seconds after this process started or resumed from a pause. */
  public boolean hasJustResumed(long nowNanos) {
    return !beats || !isAwake(nowNanos) || nowNanos - wokeNanos < WAKE_UP_GRACE.toNanos();
  }

  /**
   * Returns true if every live member has sent a new heartbeat since this process resumed from a
   * pause. Old heartbeats that waited in a socket buffer during the pause do not count.
   *
   * @param clockMillis this peer's wall clock
   */
  public synchronized boolean hasFreshHeartbeatsSinceResume(long nowNanos, long clockMillis) {
    long wokeMillis = clockMillis - Duration.ofNanos(nowNanos - wokeNanos).toMillis();
    return isAwake(nowNanos)
        && (stalls == 0
            || lastHeartbeats.values().stream()
                .filter(known -> isRecent(known, nowNanos))
                .allMatch(known ->
                    known.heartbeat.clockMillis() - known.clock.baseMillis() >= wokeMillis));
  }

  private synchronized boolean beat(long nowNanos) {
    boolean stalled = false;
    if (ticked) {
      long gap = nowNanos - lastTickNanos;
      if (gap > STALL.toNanos()) {
        stalls++;
        stalled = true;
        graceUntilNanos = nowNanos + GRACE.toNanos();
        lastHeartbeats.values().forEach(known -> known.shift(gap, nowNanos));
      }
    }
    if (stalled || !ticked) {
      wokeNanos = nowNanos;
    }
    ticked = true;
    lastTickNanos = nowNanos;
    return stalled;
  }

  /** Returns the member's health. What a silent member last reported no longer counts. */
  public synchronized PeerHealth health(MemberId member, long nowNanos) {
    var known = lastHeartbeats.get(member.value());
    if (known == null) {
      return PeerHealth.UNKNOWN;
    }
    return isRecent(known, nowNanos)
        ? new PeerHealth(
            PeerHealth.Contact.HEARD,
            report(known, nowNanos),
            Duration.ofNanos(nowNanos - known.reportedNanos))
        : new PeerHealth(
            PeerHealth.Contact.SILENT,
            PeerHealth.Report.NORMAL,
            Duration.ofNanos(nowNanos - known.nanos));
  }

  /**
   * Returns true if the member has been heard for the failure timeout, and its heartbeats kept
   * arriving during a second of the given period. Connections to a member that has just stopped or
   * started fail too, but not while it is heard.
   */
  public synchronized boolean wasHeardDuring(MemberId member, long fromNanos, long toNanos) {
    var known = lastHeartbeats.get(member.value());
    if (known == null || known.nanos - known.heardSinceNanos < failureTimeout.toNanos()) {
      return false;
    }
    long start = Math.max(0, known.heardSinceNanos - fromNanos);
    long end = Math.min(toNanos - fromNanos, known.nanos - fromNanos);
    return end - start >= MIN_OVERLAP.toNanos();
  }

  /** Returns for how long the member has been heard or silent, or empty if it never was heard. */
  public synchronized Optional<Duration> contactAge(MemberId member, long nowNanos) {
    return Optional.ofNullable(lastHeartbeats.get(member.value()))
        .map(known -> isRecent(known, nowNanos) ? known.heardSinceNanos : known.nanos)
        .map(since -> Duration.ofNanos(nowNanos - since));
  }

  /** Adds what the heartbeats show of the member's Raft thread. */
  private PeerHealth.Report report(LastHeartbeat known, long nowNanos) {
    var report = known.heartbeat.report();
    if (report.metadata() != PeerHealth.Metadata.CURRENT) {
      return report;
    }
    if (known.heartbeat.logAgeMillis() >= RAFT_STALL_TIMEOUT.toMillis()) {
      return report.with(PeerHealth.Metadata.FAILED);
    }
    return nowNanos - known.ledNanos >= MAX_LEADERLESS_TIMEOUTS * failureTimeout.toNanos()
        ? report.with(PeerHealth.Metadata.NO_LEADER)
        : report;
  }

  /**
   * Returns true if the member's {@link #health} is reliable enough to replace it. It is not before
   * the member's first heartbeat, nor just after a pause of this process.
   */
  public synchronized boolean canJudge(MemberId member, long nowNanos) {
    return lastHeartbeats.containsKey(member.value())
        && (stalls == 0 || nowNanos - graceUntilNanos >= 0);
  }

  /** Returns the member's latest heartbeat if it is within the failure timeout. */
  public synchronized Optional<Heartbeat> heartbeat(MemberId member, long nowNanos) {
    var known = lastHeartbeats.get(member.value());
    return known != null && isRecent(known, nowNanos)
        ? Optional.of(known.heartbeat)
        : Optional.empty();
  }

  /** Returns the member that announced the actor system with this uid. */
  public synchronized Optional<MemberId> owner(long uid) {
    return Optional.ofNullable(systemOwners.get(uid));
  }

  /** Returns the time since the member's last heartbeat, or empty if there was none. */
  public synchronized Optional<Duration> age(MemberId member, long nowNanos) {
    return Optional.ofNullable(lastHeartbeats.get(member.value()))
        .map(known -> Duration.ofNanos(nowNanos - known.nanos));
  }

  /**
   * Converts an instant from a peer's clock to the local clock. If the peer has had several member
   * ids, the one with the latest heartbeat supplies the offset. For an unknown peer, the instant is
   * returned unchanged.
   */
  public synchronized Instant onOwnClock(Instant moment, PeerId peer) {
    return lastHeartbeats.entrySet().stream()
        .filter(entry -> new MemberId(entry.getKey()).peer().equals(peer))
        .max((one, other) -> Long.signum(one.getValue().nanos - other.getValue().nanos))
        .map(entry -> moment.minusMillis(entry.getValue().clock.baseMillis()))
        .orElse(moment);
  }

  /** Returns true if this process has received a heartbeat of the peer, however long ago. */
  public synchronized boolean hasHeardFrom(PeerId peer) {
    return lastHeartbeats.keySet().stream().anyMatch(id -> new MemberId(id).peer().equals(peer));
  }

  /** Returns the number of detected pauses of this process. */
  public synchronized long stalls() {
    return stalls;
  }
}
