package io.sampo.cluster.placement.balance.core;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Throttles a balance plan by selecting the steps that can start alongside the running transfers.
 *
 * @param transfers all running transfers, including manual ones
 * @param maxTransfers the limit on concurrent transfers. In addition, a peer sends only one at a
 *     time, and receives only one unless a shard is under-replicated.
 * @param batchSize the factor by which these limits are higher for small shards, which are counted
 *     separately
 * @param isSmall tests whether a transfer is of a small shard
 */
public record TransferThrottle(
    List<Link> transfers, int maxTransfers, int batchSize, Predicate<Link> isSmall) {
  /**
   * The maximum number of replicas dropped per balancing round, because each drop is a metadata
   * change. The remaining drops follow in the next rounds.
   */
  private static final int MAX_DROPS = 20;

  /** The shard of a transfer, and its source and target peer. */
  public record Link(ReplicaId shard, PeerId from, PeerId to) {}

  public TransferThrottle {
    transfers = List.copyOf(transfers);
  }

  /**
   * Returns the steps that can start now. Selects at most one step per shard, because a shard's
   * later steps depend on its earlier ones.
   */
  public List<BalanceStep> next(List<BalanceStep> plan) {
    var round = new Round();
    return plan.stream().filter(round::mayBegin).toList();
  }

  /** Tracks the peers and shards used by running transfers and by the steps selected so far. */
  private final class Round {
    private final List<Link> small = new ArrayList<>();
    private final List<Link> large = new ArrayList<>();
    private final Set<ReplicaId> shards = new HashSet<>();

    /**
     * The peers that still have replicas to move or drop. These peers cannot be removed from the
     * cluster yet.
     */
    private final Set<PeerId> sourcePeers = new HashSet<>();

    private int drops;

    Round() {
      for (var link : transfers) {
        sourcePeers.add(link.from());
        (isSmall.test(link) ? small : large).add(link);
      }
    }

    boolean mayBegin(BalanceStep step) {
      return switch (step) {
        case BalanceStep.Replicate(var shard, var from, var to, _) ->
            shards.add(shard) && mayLink(new Link(shard, from, to), false);
        case BalanceStep.Move(var shard, var from, var to, _) -> {
          sourcePeers.add(from);
          yield shards.add(shard) && mayLink(new Link(shard, from, to), true);
        }
        case BalanceStep.Drop(var shard, var peer, _) -> {
          sourcePeers.add(peer);
          yield shards.add(shard) && ++drops <= MAX_DROPS;
        }
        case BalanceStep.Remove(var peer, _) -> !sourcePeers.contains(peer);
      };
    }

    private boolean mayLink(Link link, boolean limitsTarget) {
      boolean batched = isSmall.test(link);
      var links = batched ? small : large;
      int perPeer = batched ? batchSize : 1;
      return links.size() < maxTransfers * perPeer
          && count(links, Link::from, link.from()) < perPeer
          && (!limitsTarget || count(links, Link::to, link.to()) < perPeer)
          && links.add(link);
    }

    private static long count(List<Link> links, Function<Link, PeerId> end, PeerId peer) {
      return links.stream().map(end).filter(peer::equals).count();
    }
  }
}
