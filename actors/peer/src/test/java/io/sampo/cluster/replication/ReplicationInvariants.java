package io.sampo.cluster.replication;

import io.sampo.cluster.control.catalog.CatalogChange;
import io.sampo.cluster.control.catalog.CatalogEvent;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.shard.hosting.ModelledPoints;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Stamp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Records the writes acknowledged to clients, and checks the replication invariants against them.
 */
final class ReplicationInvariants {
  /** Upper bound on the time for a committed metadata change to reach a peer. */
  private static final long NEWS_NANOS = 1_500_000_000;

  /**
   * Fault-free time after which in-sync replicas must have exchanged the writes that they accepted
   * in isolation. Any other replica does so before it becomes in sync.
   */
  private static final long CALM_NANOS = 4_000_000_000L;

  private final SimulatedCluster cluster;
  private final List<ClientWrite> writes = new ArrayList<>();
  private final List<Acknowledged> acknowledged = new ArrayList<>();
  private final Map<PeerId, InSyncRemoval> lost = new HashMap<>();
  private final List<CatalogEvent.IncarnationRaised> restores = new ArrayList<>();
  private int reads;

  /**
   * A committed removal of a replica from the in-sync set.
   *
   * @param life the peer's process at that time; null if it was down or paused
   */
  private record InSyncRemoval(long nanos, @Nullable SimulatedPeerProcess life) {}

  /**
   * An acknowledged write.
   *
   * @param stamp that of the latest run which some replica had logged by then
   * @param leader the process of that run's peer
   */
  private record Acknowledged(ClientWrite write, Stamp stamp, SimulatedPeerProcess leader) {
    /** Returns true if a peer has acknowledged the write alone, as an exact half does. */
    boolean mayBeMissing() {
      return write.alone;
    }

    /** Returns true if all in-sync replicas must show the write by {@code nanos}. */
    boolean binds(long nanos) {
      return !mayBeMissing() && write.options.write().await() && write.acknowledgedNanos < nanos;
    }

    @Override
    public String toString() {
      return write.toString();
    }
  }

  ReplicationInvariants(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  int acknowledged() {
    return acknowledged.size();
  }

  int reads() {
    return reads;
  }

  /** Tracks an upsert or delete by id. */
  void begin(ClientWrite write) {
    writes.add(write);
    write.listener = () -> acknowledge(write);
  }

  private void acknowledge(ClientWrite write) {
    var stamp = write.acknowledgedRun(cluster).stamp();
    var now = new Acknowledged(write, stamp, cluster.peer(stamp.peer()).life());
    acknowledged.add(now);
    if (now.mayBeMissing()) {
      return;
    }
    for (var peer : complete(cluster.consensus().latest())) {
      if (!hasConfirmed(cluster.peer(peer), write)) {
        throw new AssertionError(
            "ActiveIsComplete: %s is acknowledged, and the replica on peer %s lacks it"
                .formatted(write, peer));
      }
    }
    for (var earlier : acknowledged) {
      if (earlier.binds(write.begunNanos)
          && earlier.write().point.equals(write.point)
          && !earlier.write().runs.stream()
              .filter(run -> !isLinearizable() || run.stamp().equals(earlier.stamp()))
              .filter(run -> run.nanos() < earlier.write().acknowledgedNanos)
              .allMatch(run -> stamp.isAfter(run.stamp()))) {
        throw new AssertionError(
            "AckedWritesSurvive: %s is without effect, because of %s".formatted(write, earlier));
      }
    }
  }

  /**
   * Returns true if the peer has logged the write. Its volume may have been rolled back while the
   * response was under way, and then the checks of reads require it to catch up first.
   */
  private static boolean hasConfirmed(SimulatedPeer peer, ClientWrite write) {
    return peer.wasRolledBackSince(write.begunNanos) ? write.hasReached(peer) : write.isOn(peer);
  }

  private boolean isLinearizable() {
    return cluster.consensus().collection().config().settings().isLinearizable();
  }

  private List<PeerId> complete(CatalogState state) {
    return cluster
        .consensus()
        .states(state, ReplicationSimulation.SHARD.shard())
        .entrySet()
        .stream()
        .filter(replica -> replica.getValue().isActive())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Checks the invariants after a committed metadata change. */
  void committed(CatalogState before, CatalogState after, CatalogChange change) {
    var complete = complete(after);
    if (complete.isEmpty()) {
      throw new AssertionError("LastCopyStays: none is complete after " + change.events());
    }
    for (var event : change.events()) {
      if (event instanceof CatalogEvent.IncarnationRaised restore) {
        restores.add(restore);
      }
    }
    var known = complete(before);
    for (var peer : known) {
      if (!complete.contains(peer)) {
        var life = cluster.peer(peer).life();
        boolean hears = life.process.runs() && !life.process.isPaused();
        lost.put(peer, new InSyncRemoval(cluster.time().nowNanos(), hears ? life : null));
      }
    }
    for (var peer : complete) {
      for (var write : acknowledged) {
        if (!known.contains(peer)
            && !write.mayBeMissing()
            && !write.write().isOn(cluster.peer(peer))) {
          throw new AssertionError(
              "ActiveIsComplete: the replica on peer %s becomes Active without the %s"
                  .formatted(peer, write));
        }
      }
    }
  }

  /**
   * Checks a replica's response to a read of the point.
   *
   * @param begunNanos the time at which the client sent the read
   */
  void read(PeerId peer, PointId point, long begunNanos, ModelledPoints points) {
    reads++;
    if (mayRemember(peer) || cluster.peer(peer).lackedOwnMetadataSince(begunNanos)) {
      return;
    }
    boolean calm = cluster.isCalmFor(CALM_NANOS);
    var complete = complete(cluster.consensus().latest());
    for (var write : acknowledged) {
      if (write.write().point.equals(point)
          && (write.binds(begunNanos)
              || (calm
                  && !isLeftToAntiEntropy(write)
                  && !isDiscarded(write)
                  && complete.contains(write.stamp().peer())
                  && write.write().acknowledgedNanos < begunNanos - NEWS_NANOS))) {
        see(write, points, "ReadsSeeAcked: peer " + peer + " answers without the ");
      }
    }
  }

  /**
   * Returns true if the peer may serve stale reads. A replica that left the in-sync set learns so
   * with a delay, and serves its old data until then. If its peer was down at that time, it must
   * first check with another peer, if one is reachable.
   */
  private boolean mayRemember(PeerId peer) {
    if (complete(cluster.consensus().latest()).contains(peer)) {
      return false;
    }
    var loss = lost.get(peer);
    return loss == null
        || complete(cluster.consensus().latest()).stream()
            .noneMatch(other -> cluster.peer(other).committedFor(NEWS_NANOS))
        || !cluster.network().isWholeFor(NEWS_NANOS)
        || (loss.life() == cluster.peer(peer).life()
            && cluster.time().nowNanos() - loss.nanos() < NEWS_NANOS);
  }

  /**
   * Returns true if the write's leader crashed and lost track of the replicas that lack it. {@link
   * #survives} still requires the write.
   */
  private boolean isLeftToAntiEntropy(Acknowledged write) {
    return !write.write().options.write().await() && !write.leader().process.runs();
  }

  /** Asserts that the final points reflect every acknowledged write. */
  void survives(ModelledPoints points) {
    acknowledged.stream()
        .filter(write -> !isDiscarded(write))
        .forEach(write -> see(write, points, "AckedWritesSurvive: there is no "));
  }

  /** Returns true if a restore has erased the write's leader, which may have had the only copy. */
  private boolean isDiscarded(Acknowledged done) {
    return done.mayBeMissing()
        && restores.stream()
            .anyMatch(restore ->
                !restore.inherited().containsKey(done.stamp().peer().value())
                    && done.write().runs.getFirst().index() < restore.index());
  }

  private void see(Acknowledged done, ModelledPoints points, String otherwise) {
    var write = done.write();
    var stamp = done.stamp();
    var there = points.of(write.point);
    boolean seen =
        there == null
            ? write.isDelete() || isDeletedAfter(write.point, stamp)
            : !stamp.isAfter(there.existence());
    if (!seen) {
      throw new AssertionError(otherwise + write + ", but " + there);
    }
  }

  /**
   * Returns true if the point has a delete later than {@code stamp}. Needed because tombstones
   * expire.
   */
  private boolean isDeletedAfter(PointId point, Stamp stamp) {
    return writes.stream()
        .anyMatch(other ->
            other.isDelete()
                && other.point.equals(point)
                && other.runs.stream().anyMatch(later -> later.stamp().isAfter(stamp)));
  }
}
