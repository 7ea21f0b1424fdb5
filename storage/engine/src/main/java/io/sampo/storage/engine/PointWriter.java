package io.sampo.storage.engine;

import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.PayloadEditor;
import io.sampo.storage.scheduling.WritePool;
import io.sampo.storage.segment.RowsByPayloadValueGrouper;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.field.FieldWriteTimestamps;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.segment.write.PointConflictResolver;
import io.sampo.storage.segment.write.WritableSegmentSet.Location;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Merges writes into a point's stored state; per payload key and vector, the later write wins. Not
 * thread-safe, and may pause before each point. An id may be written only once between two calls of
 * {@link ShardWriter#write}.
 */
final class PointWriter {
  private static final byte[] NO_FIELD_STAMPS = {};

  private final ShardWriter shard;

  PointWriter(ShardWriter shard) {
    this.shard = shard;
  }

  /** Converts vectors to their stored representation, such as normalized for cosine. */
  Map<String, VectorValue> prepared(Map<String, VectorValue> vectors) {
    var prepared = new LinkedHashMap<String, VectorValue>();
    vectors.forEach(
        (name, value) -> prepared.put(name, shard.schema().require(name).toStored(value)));
    return prepared;
  }

  /**
   * Upserts a whole point. In the common case, where the point is new or this write is newer than
   * all of its stored values, appends the row without a merge.
   *
   * @param hasTombstones true if the shard has any tombstones
   */
  void put(Point point, Stamp stamp, long operation, boolean hasTombstones) {
    WritePool.offerTurn();
    var old = shard.points().find(point.id());
    var isNext =
        old == null
            ? !hasTombstones || shard.tombstones().find(point.id()) == null
            : !latest(old).isAfter(stamp);
    if (isNext) {
      ensureSlots(point.vectors(), operation);
      for (var entry : point.vectors().entrySet()) {
        var field = shard.schema().require(entry.getKey());
        putVector(point.id(), field, field.toStored(entry.getValue()));
      }
      shard.points().add(point.id(), operation, stamp, point.payload(), NO_FIELD_STAMPS, old);
    } else {
      var state =
          new ReplicatedPoint(
              point.id(),
              PointWriteTimestamps.put(stamp),
              point.payload(),
              prepared(point.vectors()));
      join(old, state, operation);
    }
  }

  private Stamp latest(Location row) {
    return row.payload().hasFieldTimestamps()
        ? PointConflictResolver.stamps(row.segment(), row.row(), shard.schema(), shard.tally())
            .latest()
        : row.segment().rows().stamp(row.row());
  }

  private ReplicatedPoint read(Location row) {
    return PointConflictResolver.read(
        row.segment().updates().current(), row.row(), shard.schema(), shard.tally());
  }

  /**
   * Merges an incoming version, with normalized vectors, into the stored point (last writer wins).
   *
   * @return true if the point existed
   */
  boolean join(ReplicatedPoint incoming, long operation) {
    WritePool.offerTurn();
    var old = shard.points().find(incoming.id());
    join(old, incoming, operation);
    return old != null;
  }

  private void join(@Nullable Location old, ReplicatedPoint incoming, long operation) {
    if (old == null) {
      writeAbsent(incoming, operation);
    } else {
      change(old, incoming, operation);
    }
  }

  /** Applies a write to a point that is unknown or deleted. */
  private void writeAbsent(ReplicatedPoint incoming, long operation) {
    var tombstone = shard.tombstones().find(incoming.id());
    var known =
        tombstone == null
            ? ReplicatedPoint.of(incoming.id(), PointWriteTimestamps.UNKNOWN)
            : read(tombstone);
    var stamps = known.stamps().joined(incoming.stamps());
    if (stamps.equals(known.stamps())) {
      return;
    }
    boolean replacesAll = stamps.alive() && stamps.isPlain();
    var state = replacesAll ? incoming : PointConflictResolver.joined(known, incoming, stamps);
    if (!stamps.alive()) {
      shard.addTombstone(state, operation, tombstone);
      return;
    }
    if (tombstone != null) {
      shard.tombstones().end(tombstone, operation);
    }
    ensureSlots(state.vectors(), operation);
    putVectors(state.id(), state.vectors());
    add(state.stamps(), state, state.payload(), operation, null);
  }

  /** Applies a write to an existing point. */
  private void change(Location old, ReplicatedPoint incoming, long operation) {
    var segment = old.segment();
    var known = PointConflictResolver.stamps(segment, old.row(), shard.schema(), shard.tally());
    var stamps = known.joined(incoming.stamps());
    if (stamps.equals(known)) {
      return;
    }
    if (!stamps.alive()) {

      // Drop the content of a point that moved to another shard. Otherwise its old values would
      // reappear if it moved back.
      boolean moved = stamps.existence().marksMove();
      shard.addTombstone(
          moved ? incoming : PointConflictResolver.joined(read(old), incoming, stamps),
          operation,
          null);
      shard.points().end(old, operation);
      return;
    }
    var before = old.payload().read(shard.tally()).payload();
    var payload = PointConflictResolver.payload(before, known, incoming);
    var taken = new LinkedHashMap<String, VectorValue>();
    var notCopied = new HashSet<String>();
    for (var field : shard.schema().fields()) {
      if (PointConflictResolver.takesVector(known, incoming.stamps(), field.name())) {
        notCopied.add(field.name());
        var value = incoming.vectors().get(field.name());
        if (value != null) {
          taken.put(field.name(), value);
        }
      }
    }
    if (notCopied.isEmpty() && stamps.existence().equals(known.existence())) {
      var keys = PayloadEditor.differingKeys(before, payload);
      if (!RowsByPayloadValueGrouper.changesGroup(keys, segment, shard.indexing())) {
        var content = new Segment.Content(payload, encodeFieldStamps(stamps));
        segment.updates().add(old.row(), operation, content, keys, shard.tally());
        return;
      }
    }
    ensureSlots(taken, operation);
    shard.points().appender().copyVectors(segment, old.row(), notCopied);
    putVectors(incoming.id(), taken);
    add(stamps, incoming, payload, operation, old);
  }

  /**
   * Starts a new segment if the appendable one is older than one of these vector names. Sealing a
   * segment can make a merge due, so it waits for the first point that has the vector.
   */
  private void ensureSlots(Map<String, VectorValue> vectors, long operation) {
    var layout = shard.points().appender().segment().layout();
    for (var name : vectors.keySet()) {
      if (layout.slot(shard.schema().require(name)) < 0) {
        shard.write(operation);
        shard.points().roll();
        return;
      }
    }
  }

  private void putVectors(PointId id, Map<String, VectorValue> kept) {
    kept.forEach((name, value) -> putVector(id, shard.schema().require(name), value));
  }

  private void putVector(PointId id, VectorField field, VectorValue kept) {
    var value = shard.repairs().storable(id, field.name(), kept);
    if (value != null) {
      var appender = shard.points().appender();
      appender.vector(appender.segment().layout().slot(field), value);
    }
  }

  private void add(
      PointWriteTimestamps stamps,
      ReplicatedPoint of,
      Payload payload,
      long operation,
      @Nullable Location old) {
    shard
        .points()
        .add(of.id(), operation, stamps.existence(), payload, encodeFieldStamps(stamps), old);
  }

  private byte[] encodeFieldStamps(PointWriteTimestamps stamps) {
    // Drop the timestamps below the low watermark, because no conflicting write that old can still
    // arrive. Otherwise a point would keep a timestamp for every payload key that it ever had.
    return FieldWriteTimestamps.encode(stamps.since(shard.settled()), Map.of(), shard.schema());
  }
}
