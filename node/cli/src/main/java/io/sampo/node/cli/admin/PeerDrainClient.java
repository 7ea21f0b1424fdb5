package io.sampo.node.cli.admin;

import io.sampo.cluster.api.cluster.BalanceReport;
import io.sampo.node.cli.admin.AdminException.Kind;
import java.util.Optional;

/**
 * Moves all replicas off a peer and removes it from the cluster. The cluster does the work, so it
 * continues if this client stops. The client may be connected to any peer, including the peer being
 * drained.
 */
public record PeerDrainClient(RestClient client, Poller poller) {
  /**
   * A drain is considered cancelled if the server does not list it in this many consecutive polls.
   * One poll is not enough: a load balancer may route it to a lagging peer, and a peer learns of
   * its own removal late.
   */
  private static final int MAX_UNLISTED_POLLS = 5;

  /** Lets the server repeat a failed handover of the peer's backups a few times. */
  private static final int MAX_STOPPED_POLLS = 10;

  private Optional<BalanceReport.Drain> find(long peer) {
    return client.get("/cluster/plan", BalanceReport.class).draining().stream()
        .filter(drain -> drain.peerId() == peer)
        .findAny();
  }

  /**
   * Starts the drain. Idempotent.
   *
   * @return true if the peer is not a member any more, or never was
   */
  public boolean start(long peer) {
    return poller
        .retry(() -> client.delete("/cluster/peer/" + peer + "?drain=true&timeout=1"))
        .asBoolean();
  }

  /**
   * Starts the drain, and polls until the server reports that the peer was removed. The polls are
   * read-only, because repeating the start request would restart a drain that another operator has
   * cancelled.
   */
  public void run(long peer) {
    start(peer);
    int total = 0;
    int unlisted = 0;
    int stopped = 0;
    while (true) {
      var cluster = poller.retry(() -> Membership.read(client));
      boolean member = cluster.peers().containsKey(peer);
      // A removed peer may still list itself as a member, so check whether its consensus has
      // stopped. Consensus also stops at shutdown, so start() confirms the removal.
      if (peer == cluster.self() ? cluster.stopped() && start(peer) : !member) {
        return;
      }
      var drain = poller.retry(() -> find(peer)).orElse(null);
      if (drain != null) {
        if (drain.error() != null && ++stopped > MAX_STOPPED_POLLS) {
          throw new AdminException(
              Kind.ABORTED,
              drain.error()
                  + ". The drain goes on once that is resolved. To give them up, call DELETE /cluster/peer/"
                  + peer);
        }
        int left = drain.replicasLeft();
        unlisted = 0;
        total = Math.max(total, left);
        var summary = "Draining peer %s, replicas left: %s".formatted(peer, left);
        poller.report(new Progress(total - left, total, summary));
      } else if (member && ++unlisted > MAX_UNLISTED_POLLS) {
        throw new AdminException(Kind.ABORTED, "The drain of peer " + peer + " was cancelled");
      }
      poller.pause();
    }
  }

  /**
   * Cancels the drain. The peer keeps the replicas that it still has. Idempotent.
   *
   * @return false if the peer has already been removed
   */
  public boolean cancel(long peer) {
    poller.retry(() -> client.delete("/cluster/peer/" + peer + "/drain"));
    return poller.retry(() -> Membership.read(client)).peers().containsKey(peer);
  }
}
