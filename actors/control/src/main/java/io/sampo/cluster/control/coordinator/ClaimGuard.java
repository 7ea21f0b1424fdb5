package io.sampo.cluster.control.coordinator;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.coordinator.Coordinator.Response;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.wire.PeerCall;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.cluster.wire.PeerCodec;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Sends a claim to the coordinator only after the Raft leader has responded to this peer. A
 * <em>claim</em> is a command with which a peer goes on without another one: it declares that
 * peer's replica Dead, or takes over the leadership of a shard. Thread-safe.
 *
 * <p>When the link between two replicas fails, both make a claim, and the first one wins. A peer
 * that is cut off from the Raft leader can still reach the coordinator through a third peer, but it
 * gets no more metadata and soon stops serving. If its claim won, it could be left with the only
 * in-sync replica, and the shard would take no writes until the link returned.
 */
public final class ClaimGuard implements CoordinatorClient {
  /** Longer than an attempt, so that a claim still gets through a slow network. */
  private static final Duration PING_TIMEOUT = Duration.ofSeconds(5);

  private static final PeerCodec<byte[]> BYTES = PeerCodec.of(bytes -> bytes, bytes -> bytes);
  private static final PeerCall<byte[], byte[]> PING =
      PeerCall.of(PeerRpcService.PING, BYTES, BYTES);

  private final CoordinatorClient coordinator;
  private final RaftGroup group;
  private final PeerClient peers;
  private final Scheduler scheduler;

  /** Creates the guard, and starts responding to the guards of other peers. */
  public ClaimGuard(
      CoordinatorClient coordinator, RaftGroup group, PeerClient peers, Scheduler scheduler) {
    this.coordinator = coordinator;
    this.group = group;
    this.peers = peers;
    this.scheduler = scheduler;
    peers.serve(PING, CompletableFuture::completedStage);
  }

  /**
   * Fails if the leader does not respond within the limit, so that the next attempt can ask a new
   * leader. A later response still sends the request, which its id and deadline make safe.
   */
  @Override
  public CompletionStage<Response> ask(CoordinatorRequest request, Duration limit) {
    if (!isClaim(request.command())) {
      return coordinator.ask(request, limit);
    }
    var ping = pingLeader().toCompletableFuture();
    var response = ping.thenCompose(_ -> coordinator.ask(request, limit));
    return scheduler.within(limit, ping.copy()).thenCompose(_ -> response);
  }

  private static boolean isClaim(CatalogCommand command) {
    return command instanceof CatalogCommand.ClaimLeadership
        || (command instanceof CatalogCommand.DeclareDead dead && !dead.by().equals(dead.peer()));
  }

  private CompletionStage<?> pingLeader() {
    var view = group.view();
    var leader = view.leader().orElse(null);
    if (leader == null) {
      return CompletableFuture.failedStage(new IllegalStateException("no Raft leader"));
    }
    return leader.equals(view.self())
        ? CompletableFuture.completedStage(null)
        : peers.askMember(leader.value(), PING, new byte[0], PING_TIMEOUT);
  }
}
