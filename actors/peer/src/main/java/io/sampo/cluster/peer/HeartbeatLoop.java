package io.sampo.cluster.peer;

import io.sampo.cluster.control.formation.ControlPlane;
import io.sampo.cluster.control.formation.Heartbeat;
import io.sampo.cluster.control.formation.HeartbeatExchange;
import io.sampo.cluster.control.formation.HeartbeatSender;
import io.sampo.cluster.control.membership.PeerStatusService;
import io.sampo.cluster.control.start.MoveAnnouncer;
import io.sampo.cluster.data.routing.replica.CatalogGate;
import io.sampo.cluster.raft.RaftMemberStatus;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.shard.model.PeerHealth;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Runs this peer's periodic work on the heartbeat thread: it updates its health, sends it to the
 * other peers, and finds out when its metadata are recent enough to serve clients after a start.
 */
final class HeartbeatLoop implements AutoCloseable {
  private static final Duration CATCH_UP_WAIT = Duration.ofSeconds(4);

  private final MemberParts parts;
  private final LocalNodeSettings settings;
  private final OtherPeers others;
  private final ControlPlane<?> controlPlane;
  private final MoveAnnouncer move;
  final HeartbeatExchange exchange;
  final HealthMonitor monitor;
  private final CompletableFuture<Void> caughtUp = new CompletableFuture<>();
  private final HeartbeatSender sender;

  /** Starts sending and receiving heartbeats. */
  HeartbeatLoop(
      MemberParts parts,
      OtherPeers others,
      ControlPlane<?> controlPlane,
      PeerStatusService status,
      MoveAnnouncer move) {
    this.parts = parts;
    this.others = others;
    this.controlPlane = controlPlane;
    this.move = move;
    settings = parts.settings();
    exchange = new HeartbeatExchange(parts.liveness(), others);
    monitor = new HealthMonitor(parts, others.view, status);
    parts.network().onMessage(PeerRpcService.HEARTBEAT, this::receive);
    sender = new HeartbeatSender(this::beat);
    parts.metadata().catalog().listenToCollections(_ -> announceCatalog());
  }

  /**
   * Sends a heartbeat early, because creating a collection waits until all peers report that they
   * know it. Relayed heartbeats keep their pace, so that a burst of changes does not multiply them.
   */
  private void announceCatalog() {
    if (!others.isRelayed()) {
      sender.soon();
    }
  }

  private void receive(byte[] message) {
    exchange.receive(message, settings.nanoTime().getAsLong(), settings.clock().millis());
  }

  private void beat() {
    long now = settings.scheduler().nanoTime();
    // The tick marks the replicas stale if a majority is back, and must do so before reads resume.
    var contact = monitor.checkContact(now);
    parts.liveness().tick(now);
    boolean isRelayed = others.isRelayed();
    parts.network().onHeartbeat(isRelayed);
    var view = parts.group().view();
    var own = heartbeat(view, monitor.check(view, contact, now));
    exchange.beat(own, view, isRelayed ? controlPlane.singletonHost() : Optional.empty(), now);
    if (!caughtUp.isDone() && mayServeMetadata(own, contact, now)) {
      caughtUp.completeAsync(() -> null, parts.executors().gathers());
    }
  }

  private Heartbeat heartbeat(RaftMemberStatus view, PeerHealth.Report report) {
    return new Heartbeat(
        view.self(),
        settings.clock().instant().toEpochMilli(),
        TimeUnit.NANOSECONDS.toMillis(settings.scheduler().nanoTime() - view.tickNanos()),
        view.condition() instanceof RaftMemberStatus.Condition.Working && view.leader().isPresent(),
        parts.metadata().catalog().state().index(),
        controlPlane.announced(),
        report);
  }

  /** A restarted peer that finds no leader serves the metadata that it has stored. */
  private boolean mayServeMetadata(Heartbeat own, PeerHealth.Contact contact, long nowNanos) {
    return !parts.network().isContested()
        && !move.isPending()
        && ((contact == PeerHealth.Contact.HEARD && others.view.isUpToDate())
            || !(parts.started().joined()
                || own.led()
                || parts.liveness().hasJustResumed(nowNanos)));
  }

  /** Implements {@link MetadataServices#awaitMetadata}. */
  CompletionStage<?> awaitMetadata() {
    if (caughtUp.isDone()) {
      return others.view.mayHaveMissedMetadata() ? awaitResumption() : caughtUp;
    }
    var rejection = new Rejection.ShardUnavailable("this peer has not yet received the metadata");
    var error = RejectedException.failed(rejection);
    var timeout = settings.scheduler().pause(CATCH_UP_WAIT).thenCompose(_ -> error);
    return CompletableFuture.anyOf(caughtUp, timeout);
  }

  /** The request continues on a virtual thread, so that it does not hold up timers. */
  private CompletionStage<?> awaitResumption() {
    return new CatalogGate(others.view, settings.scheduler())
        .pass(() -> caughtUp.thenRunAsync(() -> {}, parts.executors().gathers()));
  }

  @Override
  public void close() {
    sender.close();
  }
}
