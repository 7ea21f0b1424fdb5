package io.sampo.cluster.placement.balance.core;

import io.sampo.storage.model.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The voters of the Raft group, and the peers that are up. */
public record RaftVoterLiveness(Set<PeerId> all, Set<PeerId> alive) {
  /**
   * Returns true if a majority of the voters not in {@code leaving} is alive. If all voters are
   * leaving, a live learner is enough, because it is promoted before the final voter leaves.
   */
  public boolean haveQuorumWithout(Set<PeerId> leaving) {
    var staying = all.stream().filter(peer -> !leaving.contains(peer)).toList();
    return staying.isEmpty()
        ? !leaving.containsAll(alive)
        : staying.stream().filter(alive::contains).count() > staying.size() / 2;
  }

  /** Returns true if a live majority remains without the peer and those that do not stay. */
  public boolean allowRemoval(PeerId peer, Predicate<PeerId> stays) {
    return haveQuorumWithout(
        Stream.concat(all.stream(), alive.stream())
            .filter(stays.negate().or(peer::equals))
            .collect(Collectors.toSet()));
  }

  /**
   * Filters out the peer removals that have begun or are not safe yet, and returns the remaining
   * steps. Live peers are removed one at a time, so that the quorum does not depend on the order in
   * which the leader applies the removals. A peer that is down does not wait, since it may be what
   * holds up another removal.
   *
   * @param staying the registered peers that are not leaving
   */
  public List<BalanceStep> safe(List<BalanceStep> steps, Set<PeerId> staying) {
    boolean removing = !staying.containsAll(all);
    var safe = new ArrayList<BalanceStep>();
    for (var step : steps) {
      if (step instanceof BalanceStep.Remove(var peer, _)) {
        if (!staying.contains(peer)
            || (removing && alive.contains(peer))
            || !allowRemoval(peer, staying::contains)) {
          continue;
        }
        removing = true;
      }
      safe.add(step);
    }
    return safe;
  }
}
