package io.sampo.cluster.replication;

import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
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

  /** A client's write of one point. */
  private static final class Write {
    final ClientWrite sent;

    /** The unique payload that identifies the write; {@code null} for a delete. */
    final @Nullable Payload value;

    /**
     * True if the write's leader replica was dropped, and no resharding waits for its unreplicated
     * writes.
     */
    private boolean orphaned;

    private Write(ClientWrite sent, @Nullable Payload value) {
      this.sent = sent;
      this.value = value;
    }

    /**
     * Returns the time from which every read must see this write or a later one, and new writes
     * must supersede it. Never, if an isolated peer accepted it.
     */
    long bindsNanos() {
      return sent.alone ? ClientWrite.NEVER : sent.acknowledgedNanos;
    }

    @Override
    public String toString() {
      return sent.toString();
    }
  }

  private final SimulatedCluster cluster;
  private final Map<PointId, List<Write>> writes = new TreeMap<>();

  private final List<Write> takenAlone = new ArrayList<>();
  private int acknowledged;
  private int reads;

  PointHistory(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  int acknowledged() {
    return acknowledged;
  }

  int reads() {
    return reads;
  }

  /** Tracks a write that sets the payload {@code value}, or deletes the point if that is null. */
  void begin(ClientWrite sent, @Nullable Payload value) {
    var write = new Write(sent, value);
    writes.computeIfAbsent(sent.point, _ -> new ArrayList<>()).add(write);
    sent.listener = () -> acknowledge(write);
  }

  private Stream<Write> of(PointId point, @Nullable Payload value) {
    return writes.getOrDefault(point, List.of()).stream()
        .filter(write ->
            write.value == null
                ? value == null
                : value != null && Arrays.equals(write.value.cbor(), value.cbor()));
  }

  private void acknowledge(Write write) {
    acknowledged++;
    if (write.sent.alone && !write.sent.runs.isEmpty()) {
      takenAlone.add(write);
      committed();
    }
  }

  /** Updates the tracked writes after a committed metadata change. */
  void committed() {
    var entry = cluster.consensus().collection();
    for (var write : takenAlone) {
      var run = write.sent.runs.getLast();
      write.orphaned |=
          entry.hasActive(run.shard().shard())
              && entry.stateAt(run.stamp().peer(), run.shard().shard()).isEmpty();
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

  /**
   * Returns the time after which new writes must supersede this one. Never, if a client has sent
   * its key to both sides of a partition, and the minority has run it too.
   */
  private static long overwritableNanos(Write write) {
    var sent = write.sent;
    boolean ranOnBothSides =
        sent.options.idempotencyKey() != null
            && sent.runs.size() > 1
            && sent.runs.stream().anyMatch(ClientWrite.Run::alone);
    return ranOnBothSides ? ClientWrite.NEVER : write.bindsNanos();
  }

  private void check(PointId point, List<Write> all, @Nullable Payload value, long begunNanos) {
    long overwritable = of(point, value).mapToLong(PointHistory::overwritableNanos).max().orElse(0);
    for (var write : all) {
      if (write.bindsNanos() < begunNanos && write.sent.begunNanos > overwritable) {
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
    writes.forEach((point, all) -> {
      if (!there.contains(point)
          && all.stream()
              .allMatch(
                  write -> write.sent.isAcknowledged() && !write.orphaned && write.value != null)) {
        throw new AssertionError("AckedWritesSurvive: there is no " + all.getLast());
      }
    });
  }
}
