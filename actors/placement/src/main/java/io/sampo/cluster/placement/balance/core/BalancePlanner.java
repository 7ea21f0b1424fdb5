package io.sampo.cluster.placement.balance.core;

import io.sampo.cluster.placement.balance.core.BalanceStep.Drop;
import io.sampo.cluster.placement.balance.core.BalanceStep.Move;
import io.sampo.cluster.placement.balance.core.BalanceStep.Remove;
import io.sampo.cluster.placement.balance.core.BalanceStep.Replicate;
import io.sampo.cluster.placement.balance.core.SimulatedReplicaPlacement.Shard;
import io.sampo.storage.model.PeerId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Plans replica changes in five phases.
 *
 * <ol>
 *   <li>Repair: brings each shard to its target replica count on peers that are staying, then drops
 *       replicas that are lost, surplus or on a draining peer.
 *   <li>Placement: moves replicas back to the peers that their shard key was placed on. Only a
 *       repair leaves these, if none of them can take the replica.
 *   <li>Space: moves replicas, the largest first, off peers that are low on disk space.
 *   <li>Zones: spreads each shard's replicas as evenly as possible over the zones.
 *   <li>Load: moves replicas from busy to idle peers, by count, bytes and traffic, if the gain is
 *       large enough.
 * </ol>
 *
 * <p>A replica is dropped only if the target number of healthy replicas remains, or as many as are
 * possible. No step makes its target low on space, so nothing moves if all peers are. Planning
 * terminates, because each placement step brings a replica back, each space step takes a replica
 * from a low peer, each zone step improves the zone spread, each load step lowers a sum of squares,
 * and no move worsens that spread.
 */
public final class BalancePlanner {
  /**
   * The minimum {@link SimulatedReplicaPlacement#gain} (imbalance reduction) that justifies a move.
   */
  private static final double MIN_GAIN = 1;

  /** The number of shards among which the best load move is sought. Further ones take turns. */
  private static final int SEARCHED_SHARDS = 256;

  private final SimulatedReplicaPlacement simulated;
  private final int maxSteps;
  private final List<BalanceStep> steps = new ArrayList<>();
  private int searchStart;

  private BalancePlanner(ClusterLayout layout, int maxSteps) {
    this.simulated = new SimulatedReplicaPlacement(layout);
    this.maxSteps = maxSteps;
  }

  /**
   * Returns the steps in order; each assumes that the earlier ones succeeded.
   *
   * @param spreads true to also balance disk space, zones and load; false to only repair
   * @param maxSteps the maximum number of steps
   */
  public static List<BalanceStep> plan(ClusterLayout layout, boolean spreads, int maxSteps) {
    var planner = new BalancePlanner(layout, maxSteps);
    planner.repair();
    if (spreads && planner.hasNoTemporaryOutage()) {
      planner.spread();
    }
    return List.copyOf(planner.steps);
  }

  private void repair() {
    for (var shard : simulated.shards()) {
      repeat(() -> shard.isQuiet() ? repair(shard) : Optional.empty());
    }
    for (var site : List.copyOf(simulated.sites())) {
      if (site.draining() && simulated.count(site.peer()) == 0) {
        take(new Remove(site.peer(), "the peer is fully drained"));
      }
    }
  }

  private void spread() {
    for (var shard : simulated.shards()) {
      repeat(() -> isSettled(shard) ? backToListed(shard) : Optional.empty());
    }
    relieveDisks();
    for (var shard : simulated.shards()) {
      repeat(() -> isSettled(shard) ? overZones(shard) : Optional.empty());
    }
    repeat(this::nextLoadBalancingMove);
  }

  private Optional<BalanceStep> backToListed(Shard shard) {
    return shard
        .holders(ReplicaHealth.COMPLETE)
        .filter(from -> !shard.placed.allows(from))
        .<BalanceStep>flatMap(from ->
            simulated
                .target(shard, to -> mayTake(shard, to))
                .map(to ->
                    new Move(
                        shard.id(),
                        from,
                        to,
                        "peer %s is outside the placement of the shard key".formatted(from)))
                .stream())
        .findFirst();
  }

  /** Returns true if a move that could be left out may go to this peer. */
  private boolean mayTake(Shard shard, PeerId peer) {
    return shard.placed.allows(peer) && simulated.hasSpareRoom(peer, shard);
  }

  /** Selects the peer for a missing replica. It waits for a listed one that is only starting. */
  private Optional<PeerId> repairTarget(Shard shard) {
    var listed =
        simulated.target(
            shard, peer -> shard.placed.allows(peer) && simulated.hasRoom(peer, shard));
    boolean isExpected =
        shard.placed.listed().stream()
            .anyMatch(peer ->
                !shard.replicas.containsKey(peer) && simulated.site(peer).acceptsReplicasLater());
    return listed.isPresent() || isExpected || shard.placed.listed().isEmpty()
        ? listed
        : simulated.target(shard, peer -> simulated.hasRoom(peer, shard));
  }

  private void relieveDisks() {
    if (simulated.sites().stream().anyMatch(site -> simulated.isLowOnSpace(site.peer()))) {
      simulated.shards().stream()
          .filter(this::isSettled)
          .sorted(Comparator.comparingLong(shard -> -shard.placed.bytes()))
          .forEachOrdered(shard -> repeat(() -> offLowPeer(shard)));
    }
  }

  private Optional<BalanceStep> offLowPeer(Shard shard) {
    return shard
        .holders(ReplicaHealth.COMPLETE)
        .filter(simulated::isLowOnSpace)
        .<BalanceStep>flatMap(from ->
            simulated
                .target(shard, to -> mayMove(shard, simulated.site(from), simulated.site(to)))
                .map(to ->
                    new Move(shard.id(), from, to, "peer %s is low on disk space".formatted(from)))
                .stream())
        .findFirst();
  }

  private void repeat(Supplier<Optional<BalanceStep>> next) {
    while (steps.size() < maxSteps) {
      var step = next.get();
      if (step.isEmpty()) {
        return;
      }
      take(step.get());
    }
  }

  private void take(BalanceStep step) {
    simulated.apply(step);
    steps.add(step);
  }

  private boolean stays(Map.Entry<PeerId, ReplicaHealth> replica) {
    return replica.getValue() != ReplicaHealth.LOST && !simulated.site(replica.getKey()).draining();
  }

  private boolean isGood(Map.Entry<PeerId, ReplicaHealth> replica) {
    return replica.getValue().isGood() && simulated.site(replica.getKey()).reachable();
  }

  private Optional<BalanceStep> repair(Shard shard) {
    int wanted = shard.placed.wanted();
    var staying = shard.replicas.entrySet().stream().filter(this::stays).toList();
    if (staying.size() == wanted && shard.replicas.size() == wanted) {
      return Optional.empty(); // the common case, which needs no search through all peers
    }
    var target = repairTarget(shard);
    if (staying.size() < wanted && target.isPresent()) {
      return simulated.hasNewcomer()
          ? Optional.empty()
          : oneMore(shard, target.get(), staying.size());
    }
    var good = staying.stream().filter(this::isGood).toList();
    if (good.stream().noneMatch(replica -> replica.getValue() == ReplicaHealth.COMPLETE)) {
      return Optional.empty();
    }
    boolean enough = good.size() >= wanted;
    boolean allThereCanBe =
        target.isEmpty() && !simulated.hasLaterTarget(shard) && good.size() == staying.size();
    for (var replica : shard.replicas.entrySet()) {
      boolean leaves = simulated.site(replica.getKey()).draining();
      if (leaves && (enough || allThereCanBe)) {
        return drop(
            shard, replica.getKey(), "peer %s is being drained".formatted(replica.getKey()));
      }
      if (replica.getValue() == ReplicaHealth.LOST && enough) {
        return drop(shard, replica.getKey(), "the lost replica has been replaced");
      }
    }
    return shard.placed.exact() && staying.size() > wanted && enough
        ? surplus(shard, staying, good)
        : Optional.empty();
  }

  private Optional<BalanceStep> oneMore(Shard shard, PeerId to, int staying) {
    var leaving =
        shard
            .holders(ReplicaHealth.COMPLETE)
            .filter(peer -> simulated.site(peer).draining() && simulated.site(peer).reachable())
            .findFirst();
    if (leaving.isPresent()) {
      var from = leaving.get();
      return Optional.of(
          new Move(shard.id(), from, to, "peer %s is being drained".formatted(from)));
    }
    var lost =
        shard
            .holders(ReplicaHealth.LOST)
            .map(peer -> "; the replica on peer %s is lost".formatted(peer))
            .findFirst();
    var reason =
        "the shard needs %d replicas and has %d%s"
            .formatted(shard.placed.wanted(), staying, lost.orElse(""));
    return simulated.source(shard).map(from -> new Replicate(shard.id(), from, to, reason));
  }

  private static Optional<BalanceStep> drop(Shard shard, PeerId peer, String reason) {
    return Optional.of(new Drop(shard.id(), peer, reason));
  }

  /**
   * Selects a surplus replica to drop. Prefers a stale replica, then one outside its placement,
   * then one in the zone with the most replicas of the shard, then one on the most loaded peer.
   */
  private Optional<BalanceStep> surplus(
      Shard shard,
      List<Map.Entry<PeerId, ReplicaHealth>> staying,
      List<Map.Entry<PeerId, ReplicaHealth>> good) {
    int wanted = shard.placed.wanted();
    return staying.stream()
        .filter(replica -> replica.getValue() != ReplicaHealth.LISTENING)
        .filter(replica -> !good.contains(replica) || good.size() > wanted)
        .max(
            Comparator.<Map.Entry<PeerId, ReplicaHealth>, Boolean>comparing(
                    it -> !good.contains(it))
                .thenComparing(it -> !shard.placed.allows(it.getKey()))
                .thenComparingLong(
                    it -> simulated.inZone(shard, simulated.site(it.getKey()).zone()))
                .thenComparingDouble(it -> simulated.load(it.getKey())))
        .filter(replica -> hasOtherInSync(good, replica))
        .flatMap(replica ->
            drop(
                shard,
                replica.getKey(),
                "the shard needs %d replicas and has %d".formatted(wanted, staying.size())));
  }

  private static boolean hasOtherInSync(
      List<Map.Entry<PeerId, ReplicaHealth>> good, Map.Entry<PeerId, ReplicaHealth> without) {
    return good.stream()
        .anyMatch(other -> !other.equals(without) && other.getValue() == ReplicaHealth.COMPLETE);
  }

  /**
   * Returns true unless some replica is on a peer that is temporarily unreachable. Such a peer is
   * not yet considered lost, and may return with its data.
   */
  private boolean hasNoTemporaryOutage() {
    return simulated.shards().stream()
        .flatMap(shard -> shard.replicas.entrySet().stream())
        .allMatch(replica ->
            replica.getValue() == ReplicaHealth.LOST
                || simulated.site(replica.getKey()).reachable());
  }

  /**
   * Returns true if the shard has no running transfer, all its replicas are healthy, and none is on
   * a peer that is being drained.
   */
  private boolean isSettled(Shard shard) {
    return shard.isQuiet()
        && shard.replicas.entrySet().stream()
            .allMatch(replica -> isGood(replica) && stays(replica));
  }

  private Optional<BalanceStep> overZones(Shard shard) {
    var target = simulated.target(shard, peer -> mayTake(shard, peer));
    if (target.isEmpty()) {
      return Optional.empty();
    }
    var into = simulated.site(target.get()).zone();
    long there = simulated.inZone(shard, into);
    return shard
        .holders(ReplicaHealth.COMPLETE)
        .map(simulated::site)
        .filter(site -> simulated.inZone(shard, site.zone()) - there > 1)
        .max(Comparator.comparingDouble(site -> simulated.load(site.peer())))
        .map(site ->
            new Move(
                shard.id(),
                site.peer(),
                target.get(),
                "zone `%s` has %d of its replicas, zone `%s` %d"
                    .formatted(site.zone(), simulated.inZone(shard, site.zone()), into, there)));
  }

  private Optional<BalanceStep> nextLoadBalancingMove() {
    var shards = simulated.shards();
    Optional<BalanceStep> move = Optional.empty();
    for (int searched = 0;
        move.isEmpty() && searched < shards.size();
        searched += SEARCHED_SHARDS) {
      int end = Math.min(searchStart + SEARCHED_SHARDS, shards.size());
      move = bestLoadBalancingMove(shards.subList(searchStart, end));
      searchStart = end % shards.size();
    }
    return move;
  }

  /** Returns the replica move that best evens out the load of the peers, if any is worthwhile. */
  private Optional<BalanceStep> bestLoadBalancingMove(List<Shard> shards) {
    var takers =
        simulated.sites().stream().filter(ReplicaPlacementCandidate::acceptsReplicas).toList();
    @Nullable BalanceStep best = null;
    double bestGain = MIN_GAIN;
    for (var shard : shards) {
      if (!isSettled(shard)) {
        continue;
      }
      for (var from : takers) {
        if (shard.replicas.get(from.peer()) != ReplicaHealth.COMPLETE) {
          continue;
        }
        for (var to : takers) {
          double gain = simulated.gain(shard, from.peer(), to.peer());
          if (gain > bestGain && mayMove(shard, from, to)) {
            bestGain = gain;
            best = new Move(shard.id(), from.peer(), to.peer(), unevenness(shard, from, to));
          }
        }
      }
    }
    return Optional.ofNullable(best);
  }

  private boolean mayMove(
      Shard shard, ReplicaPlacementCandidate from, ReplicaPlacementCandidate to) {
    return !shard.replicas.containsKey(to.peer())
        && mayTake(shard, to.peer())
        && (from.zone().equals(to.zone())
            || simulated.inZone(shard, to.zone()) < simulated.inZone(shard, from.zone()));
  }

  private String unevenness(
      Shard shard, ReplicaPlacementCandidate from, ReplicaPlacementCandidate to) {
    if (simulated.trafficGain(shard, from.peer(), to.peer()) > MIN_GAIN) {
      return "peer %s is searched more than peer %s".formatted(from.peer(), to.peer());
    }
    return "peer %s has %d replicas, peer %s %d"
        .formatted(
            from.peer(), simulated.count(from.peer()), to.peer(), simulated.count(to.peer()));
  }
}
