package io.sampo.cluster.replication;

import io.sampo.cluster.catalog.CatalogChange;
import io.sampo.cluster.catalog.CatalogState;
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

/** What clients were told, and what must hold because of it. */
final class Book {
  /** A write of one point. */
  static final class Write {
    final PointId point;
    final UpdateOperation update;
    final long begunNanos;

    /** One for each time that a replica began with it: whoever hands it on may do so again. */
    final List<Stamp> stamps = new ArrayList<>();

    /** When it got its last stamp. */
    private long stampedNanos;

    /** When the client heard that it is done; 0 = it did not. */
    private long acknowledgedNanos;

    /**
     * Other replicas may lack it for a while. Either the client did not want to wait until they are
     * Dead, or nothing could be agreed on; where one copy is enough, both are a success.
     */
    private boolean alone;

    /** The life of the peer that led it, if the client did not wait. */
    private @Nullable SimulatedLife unawaitedAt;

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

    /** Whether its client knew of it before that moment, so that all replicas must have it then. */
    private boolean binds(long nanos) {
      return isAcknowledged() && !alone && acknowledgedNanos < nanos;
    }

    @Override
    public String toString() {
      return "%s of %s begun at %d ms, stamped %s"
          .formatted(isDelete() ? "delete" : "write", point, begunNanos / 1_000_000, stamps);
    }
  }

  /** Longer than it takes until a peer hears what all agreed on. */
  private static final long NEWS_NANOS = 1_500_000_000;

  /**
   * After so long without faults complete replicas have told each other what they took alone. One
   * that is not complete does so before it is.
   */
  private static final long CALM_NANOS = 4_000_000_000L;

  private final SimulatedCluster cluster;
  private final IdentityHashMap<UpdateOperation, Write> writes = new IdentityHashMap<>();
  private final List<Write> acknowledged = new ArrayList<>();
  private final Map<PeerId, Loss> lost = new HashMap<>();
  private int reads;

  /**
   * A replica is not complete any more, as all agreed.
   *
   * @param life of its peer at that time; null if it could not hear it
   */
  private record Loss(long nanos, @Nullable SimulatedLife life) {}

  Book(SimulatedCluster cluster) {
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

  /** A replica begins with it. */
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
   * The client hears that its write is done.
   *
   * @param awaited whether it wanted to wait until all have it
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

  /** All agreed on a change of the metadata. */
  void agreed(CatalogState before, CatalogState after, CatalogChange change) {
    var complete = complete(after);
    if (complete.isEmpty()) {
      throw new AssertionError("LastCopyStays: none is complete after " + change.events());
    }
    var known = complete(before);
    for (var peer : known) {
      if (!complete.contains(peer)) {
        var life = cluster.peer(peer).life();
        boolean hears = life.process.runs() && !life.process.isPaused();
        lost.put(peer, new Loss(cluster.time().nowNanos(), hears ? life : null));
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
   * A replica answers a read of that point.
   *
   * @param begunNanos when the client asked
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
   * A replica that all agree is not complete hears it a little later, and says until then what it
   * remembers. But one whose peer was away at that time must ask before it says anything, as long
   * as there is somebody to ask.
   */
  private boolean mayRemember(PeerId peer) {
    if (complete(cluster.consensus().latest()).contains(peer)) {
      return false;
    }
    var loss = lost.get(peer);
    return loss == null
        || complete(cluster.consensus().latest()).stream()
            .noneMatch(other -> cluster.peer(other).agreedFor(NEWS_NANOS))
        || !cluster.network().isWholeFor(NEWS_NANOS)
        || (loss.life() == cluster.peer(peer).life()
            && cluster.time().nowNanos() - loss.nanos() < NEWS_NANOS);
  }

  /** Its peer has crashed and forgotten who lacks it; {@link #survives} still asks for it. */
  private boolean isLeftToAntiEntropy(Write write) {
    return write.unawaitedAt != null && !write.unawaitedAt.process.runs();
  }

  /** What clients were told is what there is, whatever happened meanwhile. */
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

  /** Deletions are forgotten after a while. */
  private boolean isDeletedAfter(PointId point, Stamp stamp) {
    return writes.values().stream()
        .anyMatch(
            other ->
                other.isDelete()
                    && other.point.equals(point)
                    && other.stamps.stream().anyMatch(later -> later.isAfter(stamp)));
  }
}
