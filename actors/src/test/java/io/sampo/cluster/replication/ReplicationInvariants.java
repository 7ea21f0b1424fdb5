package io.sampo.cluster.replication;

import io.sampo.cluster.control.catalog.CatalogChange;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.shard.actor.ModelledPoints;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Records the writes acknowledged to clients, and checks the replication invariants against them.
 */
final class ReplicationInvariants {
  /** A client's write of one point. */
  static final class Write {
    final PointId point;
    final UpdateOperation update;
    final long begunNanos;

    /** One stamp per attempt that a leader replica started. A forwarding peer may retry a write. */
    final List<Stamp> stamps = new ArrayList<>();

    /** Time at which the last stamp was assigned. */
    private long stampedNanos;

    /** Time at which the client received the acknowledgement, or 0 if it has not. */
    private long acknowledgedNanos;

    /**
     * True if other replicas may temporarily lack the write: the client did not wait for lagging
     * replicas to be marked Dead, or the leader had no quorum. With write consistency factor 1,
     * both cases succeed.
     */
    private boolean alone;

    /** The process of the peer that led the write, if the client did not wait for replication. */
    private @Nullable SimulatedPeerProcess unawaitedAt;

    Write(PointId point, UpdateOperation update, long begunNanos) {
      this.point = point;
      this.update = update;
      this.begunNanos = begunNanos;
    }

    boolean isDelete() {
      return update instanceof UpdateOperation.DeletePoints;
    }

    boolean isAcknowledged() {
      return acknowledgedNanos > 0;
    }

    /**
     * Returns true if the write was fully acknowledged before {@code nanos}, so all in-sync
     * replicas must have it by then.
     */
    private boolean binds(long nanos) {
      return isAcknowledged() && !alone && acknowledgedNanos < nanos;
    }

    @Override
    public String toString() {
      return "%s of %s begun at %d ms, stamped %s"
          .formatted(isDelete() ? "delete" : "write", point, begunNanos / 1_000_000, stamps);
    }
  }

  /** Upper bound on the time for a committed metadata change to reach a peer. */
  private static final long NEWS_NANOS = 1_500_000_000;

  /**
   * Fault-free time after which in-sync replicas must have exchanged the writes that they accepted
   * in isolation. Any other replica does so before it becomes in sync.
   */
  private static final long CALM_NANOS = 4_000_000_000L;

  private final SimulatedCluster cluster;
  private final IdentityHashMap<UpdateOperation, Write> writes = new IdentityHashMap<>();
  private final List<Write> acknowledged = new ArrayList<>();
  private final Map<PeerId, InSyncRemoval> lost = new HashMap<>();
  private int reads;

  /**
   * A committed removal of a replica from the in-sync set.
   *
   * @param life the peer's process at that time; null if it was down or paused
   */
  private record InSyncRemoval(long nanos, @Nullable SimulatedPeerProcess life) {}

  ReplicationInvariants(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  int acknowledged() {
    return acknowledged.size();
  }

  int reads() {
    return reads;
  }

  Write begin(PointId point, UpdateOperation update) {
    var write = new Write(point, update, cluster.time().nowNanos());
    writes.put(update, write);
    return write;
  }

  /** Records the stamp that a leader replica assigned to the update. */
  void stamped(UpdateOperation update, Stamp stamp) {
    var write = writes.get(update);
    if (write == null) {
      return;
    }
    if (write.isAcknowledged()) {
      throw new AssertionError("NoResurrection: %s begins again as %s".formatted(write, stamp));
    }
    write.stamps.add(stamp);
    write.stampedNanos = cluster.time().nowNanos();
  }

  /**
   * Records and checks the acknowledgement of a write.
   *
   * @param awaited true if the client waited for all replicas
   */
  void acknowledge(Write write, boolean awaited) {
    cluster.trace("acknowledged", write);
    if (write.stamps.isEmpty()) {
      throw new AssertionError(write + " is acknowledged, and nobody stamped it");
    }
    var stamp = write.stamps.getLast();
    write.acknowledgedNanos = cluster.time().nowNanos();
    write.alone = !awaited || cluster.peer(stamp.peer()).wasAloneSince(write.stampedNanos);
    write.unawaitedAt = awaited ? null : cluster.peer(stamp.peer()).life();
    acknowledged.add(write);
    if (write.alone) {
      return;
    }
    for (var peer : complete(cluster.consensus().latest())) {
      if (!has(peer, write)) {
        throw new AssertionError(
            "ActiveIsComplete: %s is acknowledged, and the replica on peer %s lacks it"
                .formatted(write, peer));
      }
    }
    for (var earlier : acknowledged) {
      if (earlier.binds(write.begunNanos)
          && earlier.point.equals(write.point)
          && !earlier.stamps.stream().allMatch(stamp::isAfter)) {
        throw new AssertionError(
            "AckedWritesSurvive: %s is without effect, because of %s".formatted(write, earlier));
      }
    }
  }

  private boolean has(PeerId peer, Write write) {
    return cluster
        .peer(peer)
        .disk()
        .logged(ReplicationSimulation.SHARD)
        .filter(replica -> write.stamps.stream().anyMatch(replica.versionVector()::has))
        .isPresent();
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
        if (!known.contains(peer) && !write.alone && !has(peer, write)) {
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
    if (mayRemember(peer)) {
      return;
    }
    boolean calm = cluster.isCalmFor(CALM_NANOS);
    var complete = complete(cluster.consensus().latest());
    for (var write : acknowledged) {
      if (write.point.equals(point)
          && (write.binds(begunNanos)
              || (calm
                  && !isLeftToAntiEntropy(write)
                  && complete.contains(write.stamps.getLast().peer())
                  && write.acknowledgedNanos < begunNanos - NEWS_NANOS))) {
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
  private boolean isLeftToAntiEntropy(Write write) {
    return write.unawaitedAt != null && !write.unawaitedAt.process.runs();
  }

  /** Asserts that the final points reflect every acknowledged write. */
  void survives(ModelledPoints points) {
    acknowledged.forEach(write -> see(write, points, "AckedWritesSurvive: there is no "));
  }

  private void see(Write write, ModelledPoints points, String otherwise) {
    var stamp = write.stamps.getLast();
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
    return writes.values().stream()
        .anyMatch(
            other ->
                other.isDelete()
                    && other.point.equals(point)
                    && other.stamps.stream().anyMatch(later -> later.isAfter(stamp)));
  }
}
