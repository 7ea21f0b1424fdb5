package io.sampo.cluster.standby;

import io.sampo.cluster.standby.core.Floor;
import io.sampo.cluster.standby.core.FollowerEvent;
import io.sampo.cluster.standby.core.KeyedPoints;
import io.sampo.shard.core.HlcPhysicalClock;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.payload.Payloads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** A source of two replicas that receive each other's operations late, and forget their history. */
final class SimulatedPrimary {
  static final List<PointId> IDS = LongStream.range(0, 4).mapToObj(PointId::num).toList();

  /** The payload key in which an upsert stores its time. */
  static final String UPSERTED = "upserted";

  private final Random random;
  private final List<SimulatedStore> replicas;
  private final List<BitSet> logged = List.of(new BitSet(), new BitSet());
  private final List<ReplicatedPoint> operations = new ArrayList<>();
  private final Map<String, BitSet> cursors = new HashMap<>();
  private final String name;
  private final long skewMillis;
  private int firstRetained;
  private long purgedBefore;
  private long jumpMillis;

  SimulatedPrimary(Random random, SimulatedStore content) {
    this.random = random;
    replicas = List.of(content.copy(), content.copy());
    name = Long.toHexString(random.nextLong());
    skewMillis = random.nextBoolean() ? 0 : random.nextLong(-60_000, 60_000);
  }

  long millis(long nowMillis) {
    return nowMillis + skewMillis;
  }

  SimulatedStore replica(int number) {
    return replicas.get(number);
  }

  long latestHlt() {
    return Math.max(replica(0).latestHlt(), replica(1).latestHlt());
  }

  void write(long nowMillis) {
    int leader = random.nextInt(2);
    var id = IDS.get(random.nextInt(IDS.size()));
    long shiftMillis = HlcPhysicalClock.shiftMillis(replica(leader).latestHlt(), millis(nowMillis));
    long hlt =
        Math.max(
            Floor.hlt(millis(nowMillis) + shiftMillis + jumpMillis),
            Math.max(purgedBefore, replica(leader).latestHlt() + 1));
    var stamp = new Stamp(new PeerId(1 + leader), 0, 1, hlt);
    var key = random.nextBoolean() ? "a" : "b";
    var value = Payloads.encode(Map.of(key, (long) random.nextInt(3)));
    log(
        leader,
        switch (random.nextInt(8)) {
          case 0, 1, 2 ->
              new ReplicatedPoint(
                  id,
                  PointWriteTimestamps.put(stamp),
                  Payloads.encode(Map.of(UPSERTED, hlt)),
                  Map.of());
          case 3, 4 -> ReplicatedPoint.of(id, PointWriteTimestamps.deleted(stamp));
          case 5 -> ReplicatedPoint.of(id, PointWriteTimestamps.keys(List.of(key), stamp));
          default ->
              new ReplicatedPoint(
                  id, PointWriteTimestamps.keys(List.of(key), stamp), value, Map.of());
        });
  }

  /** Writes with a clock that is a year ahead, which shifts all later stamps. */
  void writeInTheFuture(long nowMillis) {
    jumpMillis = Duration.ofDays(365).toMillis();
    write(nowMillis);
    jumpMillis = 0;
  }

  /** Deletes a point with a stamp just after its last write, however old that is. */
  void expire() {
    level();
    replica(0)
        .alive(IDS.get(random.nextInt(IDS.size())))
        .filter(point -> point.stamps().equals(replica(1).alive(point.id()).orElseThrow().stamps()))
        .ifPresent(point ->
            log(
                0,
                ReplicatedPoint.of(
                    point.id(),
                    PointWriteTimestamps.deleted(point.stamps().latest().successor()))));
    level();
  }

  private void log(int leader, ReplicatedPoint operation) {
    operations.add(operation);
    deliver(leader, operations.size() - 1);
    if (random.nextBoolean()) {
      deliver(1 - leader, operations.size() - 1);
    }
  }

  private void deliver(int replica, int operation) {
    if (!logged.get(replica).get(operation)) {
      logged.get(replica).set(operation);
      replica(replica).merge(operations.get(operation));
    }
  }

  /** Brings every operation to both replicas. */
  void level() {
    for (int i = 0; i < operations.size(); i++) {
      deliver(0, i);
      deliver(1, i);
    }
  }

  /** Purges all tombstones and field stamps, as early as a standalone node does. */
  void purge() {
    level();
    purgedBefore = latestHlt() + 1;
    replicas.forEach(replica -> replica.purge(purgedBefore));
  }

  void reshard() {
    level();
    long number = random.nextLong(1, 1L << 24);
    replicas.forEach(replica -> replica.migrate(number));
  }

  void truncateHistory() {
    level();
    firstRetained = operations.size();
  }

  String head() {
    return cursor(logged.get(random.nextInt(2)));
  }

  private String cursor(BitSet known) {
    var text = name + known;
    cursors.put(text, (BitSet) known.clone());
    return text;
  }

  FollowerEvent read(String cursor, boolean fenced, long nowMillis) {
    var known = cursors.get(cursor);
    if (known == null || known.nextClearBit(0) < firstRetained) {
      return new FollowerEvent.Gap();
    }
    var next = (BitSet) known.clone();
    var missing = (BitSet) logged.get(random.nextInt(2)).clone();
    missing.andNot(known);
    var states = new ArrayList<ReplicatedPoint>();
    missing.stream()
        .limit(1 + random.nextInt(4))
        .forEach(operation -> {
          next.set(operation);
          states.add(operations.get(operation));
        });
    var end =
        new FollowerEvent.Position(
            cursor(next),
            states.size() == missing.cardinality(),
            fenced,
            millis(nowMillis),
            nowMillis);
    var parts = states.isEmpty() ? List.<KeyedPoints>of() : List.of(new KeyedPoints(null, states));
    return random.nextInt(20) == 0
        ? new FollowerEvent.Changes(
            List.of(),
            parts,
            states.stream().mapToLong(state -> state.stamps().latest().hlt()).max().orElse(0),
            end)
        : new FollowerEvent.Changes(parts, List.of(), 0, end);
  }

  /** Returns a random replica, or empty if it lacks an operation of the cursor. */
  Optional<SimulatedStore> covering(String cursor) {
    int replica = random.nextInt(2);
    var lacking = (BitSet) cursors.getOrDefault(cursor, new BitSet()).clone();
    lacking.andNot(logged.get(replica));
    return lacking.isEmpty() ? Optional.of(replica(replica)) : Optional.empty();
  }

  /** Returns the time of the point's last deletion within a cursor; empty for a foreign cursor. */
  OptionalLong deletedAt(PointId id, @Nullable String cursor) {
    return cursors.getOrDefault(cursor, new BitSet()).stream()
        .mapToObj(operations::get)
        .filter(operation -> operation.id().equals(id) && !operation.stamps().alive())
        .mapToLong(operation -> operation.stamps().existence().hlt())
        .max();
  }
}
