package io.sampo.cluster.operations.balance.core;

import io.sampo.storage.model.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The voters of the Raft group, and the peers that are up. */
public record Voters(Set<PeerId> all, Set<PeerId> alive) {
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
   * Returns the steps without the peer removals that must wait. Peers leave one at a time, since
   * Raft may apply several removals in an order that loses the majority.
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
