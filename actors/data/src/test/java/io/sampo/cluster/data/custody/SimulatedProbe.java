package io.sampo.cluster.data.custody;

import io.sampo.cluster.data.custody.Copy.Place;
import io.sampo.cluster.data.custody.CopyFacts.Answer;
import io.sampo.cluster.data.custody.CopyFacts.Fit;
import io.sampo.cluster.data.custody.CopyFacts.Shard;
import io.sampo.cluster.data.custody.CopyRecord.Reason;
import io.sampo.cluster.data.custody.CopySimulation.Guard;
import io.sampo.cluster.data.custody.SimulatedCopy.Fault;
import io.sampo.cluster.data.custody.SimulatedPeer.Status;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.PeerId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The steps of {@link CopyProbe} and {@link HandOver} for a {@link SimulatedPeer}. {@link Holding}
 * and {@link Answer#ofHeirs} are real.
 */
record SimulatedProbe(SimulatedCluster cluster, SimulatedPeer peer) {
  private static final long MAX_IDLE_SECONDS = 8 * 60;

  Answer ask(SimulatedCopy copy, CopyFacts facts) {
    if (peer.status != Status.UP) {
      return Answer.UNKNOWN;
    }
    if (copy.place == Place.REPLACED) {
      return askVerified(copy);
    }
    if (copy.place == Place.RESHARDED || facts.shard() == Shard.RESHARDED) {
      var answer = askHeirs(peer.evidence().heirsOf(copy.asCopy()));
      return answer == Answer.COVERED && facts.shard() == Shard.EXISTS ? confirm(copy) : answer;
    }
    if (!facts.isDropped() || facts.fit() == Fit.UNUSABLE || facts.fit() == Fit.SUPERSEDED) {
      return askSource(copy.id());
    }
    var answer = handOver(copy);
    return answer == Answer.UNKNOWN ? askAllPeers(copy) : answer;
  }

  Answer askSource(ReplicaId id) {
    return cluster.inSync(id).isEmpty() ? Answer.UNKNOWN : Answer.HELD;
  }

  Answer askHeirs(List<ReplicaId> shards) {
    return cluster.has(Guard.HEIRS)
        ? Answer.ofHeirs(shards.stream().map(this::askHeir).toList())
        : Answer.COVERED;
  }

  private Answer askHeir(ReplicaId id) {
    if (!cluster.inSync(id).isEmpty()) {
      return Answer.COVERED;
    }
    return isLost(id, holdings(id)) ? Answer.LOST : Answer.UNKNOWN;
  }

  private Answer askVerified(SimulatedCopy copy) {
    var local = peer.open(copy.id()).filter(cluster.inSync(copy.id())::contains);
    boolean isAssigned = peer.catalog().stateAt(peer.self, copy.id()).isPresent();
    return (isAssigned ? local : cluster.any(cluster.inSync(copy.id())))
        .map(verified ->
            verified.operations.covers(operationsOf(copy)) ? Answer.COVERED : Answer.HELD)
        .orElse(Answer.UNKNOWN);
  }

  private VersionVector operationsOf(SimulatedCopy copy) {
    return cluster.has(Guard.OPERATIONS) && copy.fault != Fault.UNREADABLE
        ? copy.operations
        : VersionVector.NONE;
  }

  private Answer handOver(SimulatedCopy copy) {
    boolean wasSpare = copy.record.reason() == Reason.SPARE;
    boolean isTooOld = copy.writtenSeconds + MAX_IDLE_SECONDS < cluster.nowSeconds;
    var answer = isTooOld || wasSpare ? confirm(copy) : Answer.HELD;
    if (!isTooOld && answer == Answer.HELD) {
      var holders = cluster.inSync(copy.id());
      if (operationsOf(copy).size() > 0) {
        holders.forEach(holder -> cluster.merge(copy, holder));
      }
      answer =
          peer.catalog().require(copy.id()).resharding() == null ? confirm(copy) : Answer.UNKNOWN;
    }
    if (!wasSpare && (isTooOld ? cluster.hasLeader() : answer == Answer.COVERED)) {
      copy.record = copy.record.withReason(Reason.SPARE, peer.catalog().index());
    }
    return answer;
  }

  private Answer confirm(SimulatedCopy copy) {
    var id = copy.id();
    var held = cluster.inSync(id);
    if (held.stream().anyMatch(other -> other.operations.covers(operationsOf(copy)))) {
      return Answer.COVERED;
    }
    long holders = peer.catalog().require(id).holders(id.shard(), ReplicaState::isActive).count();
    return holders > 0 && held.size() == holders ? Answer.HELD : Answer.UNKNOWN;
  }

  private Answer askAllPeers(SimulatedCopy copy) {
    var heard = holdings(copy.id());
    if (!isLost(copy.id(), heard)) {
      return Answer.UNKNOWN;
    }
    var members =
        cluster.peers.stream()
            .map(member -> member.self)
            .filter(member -> cluster.has(Guard.ALL_PEERS) || heard.containsKey(member))
            .toList();
    return Holding.isNewest(copy.operations, members, heard) ? Answer.NEWEST : Answer.LOST;
  }

  private boolean isLost(ReplicaId id, Map<PeerId, Holding> heard) {
    return Holding.isLost(peer.catalog().require(id), id.shard(), heard);
  }

  private Map<PeerId, Holding> holdings(ReplicaId id) {
    var heard = new HashMap<PeerId, Holding>();
    for (var other : cluster.peers(Status.UP)) {
      holding(other, id).ifPresent(holding -> heard.put(other.self, holding));
    }
    return heard;
  }

  private static Optional<Holding> holding(SimulatedPeer other, ReplicaId id) {
    var entry = other.catalog().require(id);
    var operations = VersionVector.NONE;
    for (var copy : other.copies) {
      if (copy.id().equals(id) && copy.fault == Fault.UNREADABLE) {
        return Optional.empty();
      }
      if (copy.id().equals(id)
          && copy.record.isShardOf(entry)
          && copy.record.incarnation() >= entry.epochsOf(id.shard()).minIncarnation(other.self)) {
        operations = operations.with(copy.operations);
      }
    }
    return Optional.of(
        Holding.of(other.fence.isRolledBack(id) && !other.fence.isDiverged(id), operations));
  }
}
