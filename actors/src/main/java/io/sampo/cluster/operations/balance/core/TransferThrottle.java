package io.sampo.cluster.operations.balance.core;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Throttles a balance plan by selecting the steps that can start alongside the running transfers.
 *
 * @param transfers all running transfers, including manual ones
 * @param maxTransfers the limit on concurrent transfers. In addition, a peer sends only one at a
 *     time, and receives only one unless a shard is under-replicated.
 */
public record TransferThrottle(List<Link> transfers, int maxTransfers) {
  /**
   * The maximum number of replicas dropped per balancing round, because each drop is a metadata
   * change. The remaining drops follow in the next rounds.
   */
  private static final int MAX_DROPS = 20;

  /** The source and target peer of a transfer. */
  public record Link(PeerId from, PeerId to) {}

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
    private final List<Link> links = new ArrayList<>(transfers);
    private final Set<ReplicaId> shards = new HashSet<>();

    /**
     * The peers that still have replicas to move or drop. These peers cannot be removed from the
     * cluster yet.
     */
    private final Set<PeerId> sourcePeers = new HashSet<>();

    private int drops;

    Round() {
      transfers.forEach(link -> sourcePeers.add(link.from()));
    }

    boolean mayBegin(BalanceStep step) {
      return switch (step) {
        case BalanceStep.Replicate(var shard, var from, var to, _) ->
            shards.add(shard) && mayLink(new Link(from, to));
        case BalanceStep.Move(var shard, var from, var to, _) -> {
          sourcePeers.add(from);
          yield shards.add(shard) && !receives(to) && mayLink(new Link(from, to));
        }
        case BalanceStep.Drop(var shard, var peer, _) -> {
          sourcePeers.add(peer);
          yield shards.add(shard) && ++drops <= MAX_DROPS;
        }
        case BalanceStep.Remove(var peer, _) -> !sourcePeers.contains(peer);
      };
    }

    private boolean mayLink(Link link) {
      return links.size() < maxTransfers && !sends(link.from()) && links.add(link);
    }

    private boolean sends(PeerId peer) {
      return links.stream().anyMatch(link -> link.from().equals(peer));
    }

    private boolean receives(PeerId peer) {
      return links.stream().anyMatch(link -> link.to().equals(peer));
    }
  }
}
