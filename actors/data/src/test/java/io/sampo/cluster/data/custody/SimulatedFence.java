package io.sampo.cluster.data.custody;

import io.sampo.cluster.control.catalog.ArrivalRequest;
import io.sampo.cluster.control.catalog.ArrivalRules;
import io.sampo.cluster.control.catalog.Arrivals;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionChange;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** The steps of {@link ArrivalFence} for a {@link SimulatedPeer}. {@link ArrivalRules} is real. */
final class SimulatedFence {
  private final SimulatedCluster cluster;
  private final SimulatedPeer peer;
  private final Map<ReplicaId, Pending> pending =
      new TreeMap<>(
          Comparator.comparing(ReplicaId::collection).thenComparingInt(id -> id.shard().value()));
  private final Set<ReplicaId> rolledBack = new HashSet<>();
  private final Set<ReplicaId> diverged = new HashSet<>();

  private record Pending(long index, boolean needsMarker, boolean needsReport) {
    Pending followedBy(Pending next) {
      return new Pending(
          next.index, needsMarker || next.needsMarker, needsReport || next.needsReport);
    }
  }

  SimulatedFence(SimulatedCluster cluster, SimulatedPeer peer) {
    this.cluster = cluster;
    this.peer = peer;
  }

  void start() {
    pending.clear();
    rolledBack.clear();
    diverged.clear();
    follow(CatalogState.EMPTY, List.of());
  }

  boolean isRolledBack(ReplicaId id) {
    return rolledBack.contains(id) || isDiverged(id);
  }

  boolean isDiverged(ReplicaId id) {
    return diverged.contains(id);
  }

  void markDiverged(ReplicaId id) {
    diverged.add(id);
  }

  void clear(ReplicaId id) {
    rolledBack.remove(id);
    diverged.remove(id);
  }

  void follow(CatalogState before, List<CollectionChange> changes) {
    for (var change : changes) {
      ArrivalRules.find(change, peer.self).forEach(this::add);
    }
    ArrivalRequest.findNew(before, peer.catalog(), peer.self)
        .forEach(id -> add(id, ArrivalRules.Change.FILLED));
    Arrivals.changed(before, peer.catalog(), peer.self).forEach(id -> check(id, true));
  }

  private void add(ReplicaId id, ArrivalRules.Change change) {
    var steps =
        new Pending(
            peer.catalog().index(),
            change != ArrivalRules.Change.SOURCE_REMOVED,
            change != ArrivalRules.Change.CAUGHT_UP);
    if (steps.needsMarker() || pending.containsKey(id) || marker(id) > reported(id)) {
      pending.merge(id, steps, Pending::followedBy);
    }
  }

  void check(ReplicaId id, boolean hasFiles) {
    if (holdsData(id)
        && peer.own(id).isPresent()
        && (reported(id) > marker(id) || (!hasFiles && pending.containsKey(id)))) {
      rolledBack.add(id);
    }
  }

  /** Writes the markers that are due, and reports them. */
  void report() {
    pending.keySet().removeIf(id -> !holdsData(id));
    if (cluster.hasLeader()) {
      List.copyOf(pending.keySet()).forEach(this::report);
    }
  }

  private void report(ReplicaId id) {
    var steps = Objects.requireNonNull(pending.get(id));
    var replica = peer.open(id).orElse(null);
    if (isDiverged(id) || (steps.needsMarker() && !isRolledBack(id) && replica == null)) {
      return;
    }
    if (steps.needsMarker() && replica != null) {
      replica.record =
          replica.record.withArrival(
              Math.max(steps.index(), Math.max(reported(id), marker(id)) + 1));
    }
    pending.remove(id);
    long index = marker(id) + (isRolledBack(id) ? 1 : 0);
    if ((steps.needsReport() || isRolledBack(id)) && index > reported(id)) {
      cluster.commit(Arrivals.report(peer.catalog(), peer.self, Map.of(id, index)));
    }
  }

  private long marker(ReplicaId id) {
    return peer.own(id).map(copy -> copy.record.arrival()).orElse(0L);
  }

  private long reported(ReplicaId id) {
    return Arrivals.reported(peer.catalog(), peer.self, id);
  }

  private boolean holdsData(ReplicaId id) {
    return peer.catalog().stateAt(peer.self, id).filter(ReplicaState::holdsData).isPresent();
  }
}
