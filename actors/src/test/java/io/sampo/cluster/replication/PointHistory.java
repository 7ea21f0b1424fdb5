package io.sampo.cluster.replication;

import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.UpdateOperation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records client writes per point, and checks that reads of the whole collection are consistent
 * with them. Independent of sharding.
 */
final class PointHistory {
  static final int MAX_SKEW_MILLIS = 2000;
  private static final long NEVER = Long.MAX_VALUE;
  private static final long ANTI_ENTROPY_NANOS = 15_000_000_000L;

  /** A client's write of one point. */
  static final class Write {
    final PointId point;

    /** The unique payload that identifies the write; {@code null} for a delete. */
    final @Nullable Payload value;

    private final long begunNanos;
    private final List<PeerId> leaders = new ArrayList<>();
    private boolean acknowledged;
    private @Nullable ShardId shard;

    /**
     * True if the write's leader replica was dropped, and no resharding waits for its unreplicated
     * writes.
     */
    private boolean orphaned;

    /**
     * True if the write's filter may have been re-evaluated after the first attempt reached only
     * some replicas. Anti-entropy repairs the rest.
     */
    private boolean resolvedAgain;

    /**
     * Time from which every read must see this write or a later one. Never, if an isolated peer
     * accepted it.
     */
    private long bindsNanos = NEVER;

    private Write(PointId point, @Nullable Payload value, long begunNanos) {
      this.point = point;
      this.value = value;
      this.begunNanos = begunNanos;
    }

    /**
     * Returns the time after which new writes must supersede this one. Allows for clock skew if an
     * earlier attempt was stamped by another peer.
     */
    long overwritableNanos() {
      return leaders.size() > 1 && bindsNanos != NEVER
          ? bindsNanos + MAX_SKEW_MILLIS * 1_000_000L
          : bindsNanos;
    }

    @Override
    public String toString() {
      return "%s of %s begun at %d ms, led by %s"
          .formatted(value == null ? "delete" : "write", point, begunNanos / 1_000_000, leaders);
    }
  }

  private final SimulatedCluster cluster;
  private final Map<PointId, List<Write>> writes = new TreeMap<>();
  private final Map<Write, ReplicaId> deleting = new HashMap<>();
  private final List<Write> takenAlone = new ArrayList<>();
  private int acknowledged;
  private int reads;

  PointHistory(SimulatedCluster cluster) {
    this.cluster = cluster;
    cluster.onStamp(this::stamped);
  }

  int acknowledged() {
    return acknowledged;
  }

  int reads() {
    return reads;
  }

  Write begin(PointId point, @Nullable Payload value) {
    var write = new Write(point, value, cluster.time().nowNanos());
    writes.computeIfAbsent(point, _ -> new ArrayList<>()).add(write);
    return write;
  }

  private void stamped(ReplicaId shard, OperationLogged taken) {
    if (taken.update() instanceof UpdateOperation.Upsert(var points)) {
      points.forEach(point -> led(shard, point.id(), point.payload(), taken.stamp().peer()));
    } else if (taken.update() instanceof UpdateOperation.DeletePoints(var ids)) {
      ids.forEach(id -> led(shard, id, null, taken.stamp().peer()));
      ids.forEach(id -> of(id, null).forEach(write -> deleting.put(write, shard)));
      deleting.keySet().removeIf(write -> write.acknowledged);
      deleting.forEach((write, at) -> write.resolvedAgain |= ids.isEmpty() && at.equals(shard));
    }
  }

  private void led(ReplicaId at, PointId point, @Nullable Payload value, PeerId leader) {
    of(point, value)
        .filter(write -> !write.acknowledged)
        .forEach(
            write -> {
              write.leaders.add(leader);
              write.shard = at.shard();
            });
  }

  private Stream<Write> of(PointId point, @Nullable Payload value) {
    return writes.getOrDefault(point, List.of()).stream()
        .filter(
            write ->
                write.value == null
                    ? value == null
                    : value != null && Arrays.equals(write.value.cbor(), value.cbor()));
  }

  /** Records that the write was acknowledged to its client. */
  void acknowledge(Write write) {
    acknowledged++;
    write.acknowledged = true;
    var leaders =
        write.leaders.isEmpty()
            ? cluster.peers().stream()
            : write.leaders.stream().map(cluster::peer);
    boolean alone = leaders.anyMatch(peer -> peer.wasAloneSince(write.begunNanos));
    if (alone) {
      takenAlone.add(write);
      committed();
    }
    cluster.trace(alone ? "acknowledged alone" : "acknowledged", write);
    write.bindsNanos =
        alone ? NEVER : cluster.time().nowNanos() + (write.resolvedAgain ? ANTI_ENTROPY_NANOS : 0);
  }

  /** Updates the tracked writes after a committed metadata change. */
  void committed() {
    var entry = cluster.consensus().collection();
    for (var write : takenAlone) {
      write.orphaned |=
          write.shard != null
              && entry.hasActive(write.shard)
              && entry.stateAt(write.leaders.getLast(), write.shard).isEmpty();
    }
  }

  /** Checks the result of a read that started at {@code begunNanos}. */
  void read(long begunNanos, List<PointRecord> found) {
    reads++;
    var values = new HashMap<PointId, Payload>();
    for (var point : found) {
      if (values.put(point.id(), point.payload()) != null) {
        throw new AssertionError("ReshardKeepsAll: point " + point.id() + " is found twice");
      }
    }
    writes.forEach((point, all) -> check(point, all, values.get(point), begunNanos));
  }

  private void check(PointId point, List<Write> all, @Nullable Payload value, long begunNanos) {
    long overwritable = of(point, value).mapToLong(Write::overwritableNanos).max().orElse(0);
    for (var write : all) {
      if (write.bindsNanos < begunNanos && write.begunNanos > overwritable) {
        throw new AssertionError(
            "ReshardKeepsAll: a read at %d ms finds %s after the %s"
                .formatted(
                    begunNanos / 1_000_000,
                    value == null ? "nothing" : of(point, value).toList(),
                    write));
      }
    }
  }

  /**
   * Checks the final state. Points written to an isolated peer must also be present, unless they
   * were deleted.
   */
  void survives(List<PointRecord> found) {
    read(cluster.time().nowNanos(), found);
    var there = found.stream().map(PointRecord::id).collect(Collectors.toSet());
    writes.forEach(
        (point, all) -> {
          if (!there.contains(point)
              && all.stream()
                  .allMatch(
                      write -> write.acknowledged && !write.orphaned && write.value != null)) {
            throw new AssertionError("AckedWritesSurvive: there is no " + all.getLast());
          }
        });
  }
}
