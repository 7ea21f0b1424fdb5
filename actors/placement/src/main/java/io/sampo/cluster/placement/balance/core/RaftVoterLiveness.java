package io.sampo.cluster.placement.balance.core;

import io.sampo.storage.model.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The voters of the Raft group, and the peers that are up. */
public record RaftVoterLiveness(Set<PeerId> all, Set<PeerId> alive) {
  /**
   * Returns true if a majority of the voters not in {@code leaving} is alive. Also returns true if
   * all voters are leaving, because a learner is then promoted before the final voter leaves.
   */
  public boolean haveQuorumWithout(Set<PeerId> leaving) {
    var staying = all.stream().filter(peer -> !leaving.contains(peer)).toList();
    return staying.isEmpty()
        || staying.stream().filter(alive::contains).count() > staying.size() / 2;
  }

  /**
   * Returns true if a live majority remains after removing the peer. Voters that are missing from
   * {@code members} are already leaving.
   */
  public boolean allowRemoval(PeerId peer, Predicate<PeerId> members) {
    return haveQuorumWithout(
        all.stream().filter(members.negate().or(peer::equals)).collect(Collectors.toSet()));
  }

  /**
   * Filters out the peer removals that are not safe yet, and returns the remaining steps. Only one
   * peer is removed at a time, because Raft could apply several removals in an order that loses the
   * quorum.
   *
   * @param members the peers that the metadata lists
   */
  public List<BalanceStep> safe(List<BalanceStep> steps, Set<PeerId> members) {
    boolean removing = !members.containsAll(all);
    var safe = new ArrayList<BalanceStep>();
    for (var step : steps) {
      if (step instanceof BalanceStep.Remove(var peer, _)) {
        if (removing || !haveQuorumWithout(Set.of(peer))) {
          continue;
        }
        removing = true;
      }
      safe.add(step);
    }
    return safe;
  }
}
