package io.sampo.cluster.replication;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.data.routing.replica.ShardWriteRequest;
import io.sampo.cluster.raft.MemberId;
import io.sampo.shard.hosting.ModelledDisk;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * A simulated peer: a skewed clock, a persistent disk, and a process that can crash and restart.
 */
final class SimulatedPeer {
  private static final long BEGINNING_MILLIS = 1_800_000_000_000L;

  private final PeerId id;
  private long skewMillis;
  private final SimulatedCluster cluster;
  private final SplittableRandom random;
  private final ModelledDisk disk;
  private CatalogState logged = CatalogState.EMPTY;

  /** The catalog index that the peer had before its volume was rolled back. */
  private long forgottenIndex;

  private long rememberedNanos;
  private long ids;
  private long rolledBackNanos = Long.MIN_VALUE;
  private long fullUntilNanos;
  private long stalledFromNanos;
  private long hungUntilNanos;
  private long lastAloneNanos = Long.MIN_VALUE;
  private long lastMajorityNanos;

  /** Time at which the peer's latest fault ends. */
  private long faultNanos;

  private SimulatedPeerProcess life;

  SimulatedPeer(
      PeerId id,
      long skewMillis,
      int keptEvents,
      SimulatedCluster cluster,
      SplittableRandom random) {
    this.id = id;
    this.skewMillis = skewMillis;
    this.cluster = cluster;
    this.random = random;
    this.disk = new ModelledDisk(keptEvents);
    this.life = new SimulatedPeerProcess(this, cluster, random.split());
  }

  PeerId id() {
    return id;
  }

  MemberId member() {
    return MemberId.of(id, 0);
  }

  ModelledDisk disk() {
    return disk;
  }

  /** Returns true if this peer's replica has the operation. */
  boolean has(ReplicaId replica, Stamp stamp) {
    return disk.logged(replica).filter(state -> state.versionVector().has(stamp)).isPresent();
  }

  SimulatedPeerProcess life() {
    return life;
  }

  VirtualProcess process() {
    return life.process;
  }

  boolean runs() {
    return life.process.runs();
  }

  /** Returns a unique, deterministic substitute for a random UUID. */
  UUID newId() {
    return new UUID(id.value(), ++ids);
  }

  void shiftClock(long millis) {
    skewMillis += millis;
  }

  Instant clock() {
    return Instant.ofEpochMilli(
        BEGINNING_MILLIS + skewMillis + cluster.time().nowNanos() / 1_000_000);
  }

  /** Records that the peer is running and reaches a majority. */
  void hasMajority() {
    lastMajorityNanos = cluster.time().nowNanos();
  }

  boolean hadMajoritySince(long nanos) {
    return lastMajorityNanos >= nanos || cluster.consensus().hasMajority(this);
  }

  /** Records that the peer has just found that it may act without a majority. */
  void isAlone() {
    lastAloneNanos = cluster.time().nowNanos();
  }

  /** Returns true if the peer could act without a majority at or after {@code nanos}. */
  boolean wasAloneSince(long nanos) {
    return lastAloneNanos >= nanos;
  }

  /** Returns true if a rollback had left the peer with outdated metadata, as a partition does. */
  boolean lackedOwnMetadataSince(long nanos) {
    return logged.index() < forgottenIndex || rememberedNanos >= nanos;
  }

  /**
   * Returns true if the peer can take part in consensus: it is running, not paused and can write to
   * its disk.
   */
  boolean agrees() {
    return runs() && !life.process.isPaused() && !isFull() && hangNanos() == 0;
  }

  /**
   * Returns true if the peer has been able to take part in consensus for the last {@code nanos}.
   */
  boolean committedFor(long nanos) {
    return agrees() && (faultNanos == 0 || cluster.time().nowNanos() - faultNanos >= nanos);
  }

  void pause(long nanos) {
    faultNanos = cluster.time().nowNanos() + nanos;
    life.process.pause(nanos);
  }

  /** Returns true if the disk is full, so that neither metadata nor operations can be persisted. */
  boolean isFull() {
    return cluster.time().nowNanos() < fullUntilNanos;
  }

  boolean wasFullWithin(long nanos) {
    return cluster.time().nowNanos() - nanos < fullUntilNanos;
  }

  void start() {
    if (!runs()) {
      faultNanos = Math.max(faultNanos, cluster.time().nowNanos());
      life = new SimulatedPeerProcess(this, cluster, random.split());
      life.start();
    }
  }

  void crash() {
    life.process.end();
  }

  /** A copy of a peer's metadata and replicas. */
  record Volume(CatalogState metadata, Runnable replicas) {}

  Volume copyVolume() {
    return new Volume(logged, disk.backUp());
  }

  void startFrom(Volume copy) {
    crash();
    rolledBackNanos = cluster.time().nowNanos();
    forgottenIndex = logged.index();
    logged = copy.metadata();
    copy.replicas().run();
    start();
  }

  boolean wasRolledBackSince(long nanos) {
    return rolledBackNanos >= nanos;
  }

  void fillDisk(long nanos) {
    fullUntilNanos = cluster.time().nowNanos() + nanos;
    faultNanos = Math.max(faultNanos, fullUntilNanos);
    life.process.run(life::cannotLog);
  }

  /** Makes writes to the disk wait. The peer notices that after {@code noticeNanos}. */
  void hangDisk(long nanos, long noticeNanos) {
    hungUntilNanos = cluster.time().nowNanos() + nanos;
    stalledFromNanos = cluster.time().nowNanos() + noticeNanos;
    faultNanos = Math.max(faultNanos, hungUntilNanos);
  }

  /** Returns for how much longer the disk hangs. */
  long hangNanos() {
    return Math.max(0, hungUntilNanos - cluster.time().nowNanos());
  }

  boolean isStalled() {
    return hangNanos() > 0 && cluster.time().nowNanos() >= stalledFromNanos;
  }

  /** Upserts the point into the first shard through this peer, bypassing the invariant checker. */
  void upsert(PointId point, Consumer<PointId> acknowledged) {
    write(
        new UpdateOperation.Upsert(List.of(new Point(point, Map.of(), Payload.EMPTY))),
        () -> acknowledged.accept(point));
  }

  void write(UpdateOperation update, Runnable acknowledged) {
    life.process.run(() ->
        life.routes
            .router(ReplicationSimulation.SHARD)
            .write(ShardWriteRequest.Mirrored.of(0, 0, update), WriteOptions.WAIT)
            .thenRun(acknowledged));
  }

  /** Applies committed metadata, if the peer is healthy and the state is not older than its own. */
  void learn(CatalogState state) {
    if (agrees() && state.index() >= logged.index()) {
      if (logged.index() < forgottenIndex) {
        rememberedNanos = cluster.time().nowNanos();
      }
      logged = state;
      life.catalog.publish(state);
    }
  }

  CatalogState knows() {
    return logged;
  }
}
