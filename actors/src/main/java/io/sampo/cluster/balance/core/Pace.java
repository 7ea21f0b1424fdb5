package io.sampo.cluster.balance.core;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Which steps of a plan may begin while transfers go on.
 *
 * @param transfers that go on, whoever asked for them
 * @param most transfers at a time. No peer sends two of them, and none receives two unless a shard
 *     lacks a replica.
 */
public record Pace(List<Link> transfers, int most) {
  /** Each is a change of the metadata, and the next look is soon. */
  private static final int MOST_DROPS = 20;

  /** From a peer to another. */
  public record Link(PeerId from, PeerId to) {}

  public Pace {
    transfers = List.copyOf(transfers);
  }

  /** Those that may; of one shard only the first, since the second counts on it. */
  public List<Step> next(List<Step> plan) {
    var round = new Round();
    return plan.stream().filter(round::mayBegin).toList();
  }

  /** What is taken as the steps are gone through. */
  private final class Round {
    private final List<Link> links = new ArrayList<>(transfers);
    private final Set<ReplicaId> shards = new HashSet<>();

    /** Peers that are to give something away before they hold nothing. */
    private final Set<PeerId> giving = new HashSet<>();

    private int drops;

    Round() {
      transfers.forEach(link -> giving.add(link.from()));
    }

    boolean mayBegin(Step step) {
      return switch (step) {
        case Step.Replicate(var shard, var from, var to, _) ->
            shards.add(shard) && mayLink(new Link(from, to));
        case Step.Move(var shard, var from, var to, _) -> {
          giving.add(from);
          yield shards.add(shard) && !receives(to) && mayLink(new Link(from, to));
        }
        case Step.Drop(var shard, var peer, _) -> {
          giving.add(peer);
          yield shards.add(shard) && ++drops <= MOST_DROPS;
        }
        case Step.Remove(var peer, _) -> !giving.contains(peer);
      };
    }

    private boolean mayLink(Link link) {
      return links.size() < most && !sends(link.from()) && links.add(link);
    }

    private boolean sends(PeerId peer) {
      return links.stream().anyMatch(link -> link.from().equals(peer));
    }

    private boolean receives(PeerId peer) {
      return links.stream().anyMatch(link -> link.to().equals(peer));
    }
  }
}
