package io.sampo.shard.hosting;

import io.sampo.storage.digest.Digest;
import io.sampo.storage.digest.DigestBuilder;
import io.sampo.storage.filter.PointIdShardingHash;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadKeyEdit;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An in-memory model of a replica's points, with their stamps and payloads but no vectors. */
public final class ModelledPoints {
  private final TreeMap<PointId, PointWriteTimestamps> points = new TreeMap<>();
  private final Map<PointId, Payload> payloads = new HashMap<>();

  /** Returns an independent copy. */
  ModelledPoints copy() {
    var copy = new ModelledPoints();
    copy.points.putAll(points);
    copy.payloads.putAll(payloads);
    return copy;
  }

  void apply(Stamp stamp, UpdateOperation update) {
    if (update instanceof UpdateOperation.Upsert(var some)) {
      some.forEach(point -> join(point.id(), PointWriteTimestamps.put(stamp), point.payload()));
    } else if (update instanceof UpdateOperation.DeletePoints(var ids)) {
      ids.forEach(id -> join(id, PointWriteTimestamps.deleted(stamp), Payload.EMPTY));
    } else if (update instanceof UpdateOperation.SetPayload(var ids, var payload, _)) {
      ids.forEach(id -> setKeys(id, stamp, payload));
    } else if (update instanceof UpdateOperation.PutPayloadKeys(var edits)) {
      edits.forEach(edit -> setKeys(edit.id(), stamp, edit.set()));
    } else if (update instanceof UpdateOperation.MergePoints(var states)) {
      states.forEach(state -> join(state.id(), state.stamps(), state.payload()));
    } else if (update instanceof UpdateOperation.Reset) {
      points.clear();
      payloads.clear();
    } else {
      throw new IllegalArgumentException("not modelled: " + update);
    }
  }

  /** Returns a point whose payload the operation edits, and that does not exist. */
  Optional<PointId> firstMissing(UpdateOperation update) {
    var edited =
        update instanceof UpdateOperation.PutPayloadKeys(var edits)
            ? edits.stream().map(PayloadKeyEdit::id)
            : update instanceof UpdateOperation.SetPayload set
                ? set.ids().stream()
                : Stream.<PointId>empty();
    return edited
        .filter(id -> !points.getOrDefault(id, PointWriteTimestamps.UNKNOWN).alive())
        .findFirst();
  }

  private void setKeys(PointId id, Stamp stamp, Payload payload) {
    join(id, PointWriteTimestamps.keys(Payloads.decode(payload).keySet(), stamp), payload);
  }

  /** Merges a write into a point. The last writer of each top-level key wins. */
  private void join(PointId id, PointWriteTimestamps stamps, Payload payload) {
    var known = points.getOrDefault(id, PointWriteTimestamps.UNKNOWN);
    if (stamps.ofPayload().isAfter(known.latest())) {
      payloads.put(id, payload);
    } else if (!stamps.isPlain() || !known.isPlain()) {
      Map<String, @Nullable Object> merged =
          new TreeMap<>(Payloads.decode(payloads.getOrDefault(id, Payload.EMPTY)));
      merged.keySet().removeIf(key -> stamps.ofKey(key).isAfter(known.ofKey(key)));
      Payloads.decode(payload)
          .forEach((key, value) -> {
            if (stamps.ofKey(key).isAfter(known.ofKey(key))) {
              merged.put(key, value);
            }
          });
      payloads.put(id, Payloads.encode(merged));
    }
    points.put(id, known.joined(stamps));
  }

  void forgetDeletions(long hltBelow) {
    if (points.values().removeIf(stamps -> !stamps.alive() && stamps.latest().hlt() < hltBelow)) {
      payloads.keySet().retainAll(points.keySet());
    }
  }

  /** Returns the stamps of the point's last write, or null if the point is unknown. */
  public @Nullable PointWriteTimestamps of(PointId id) {
    return points.get(id);
  }

  List<ReplicatedPoint> after(@Nullable PointId last, int limit, Filter among) {
    return (last == null ? points : points.tailMap(last, false))
        .entrySet().stream()
            .filter(point -> matches(point.getKey(), among))
            .limit(limit)
            .map(point ->
                new ReplicatedPoint(
                    point.getKey(),
                    point.getValue(),
                    payloads.getOrDefault(point.getKey(), Payload.EMPTY),
                    Map.of()))
            .toList();
  }

  /** Returns those of the points that are alive. */
  List<PointRecord> retrieve(List<PointId> ids) {
    return ids.stream()
        .filter(id -> points.getOrDefault(id, PointWriteTimestamps.UNKNOWN).alive())
        .map(id -> new PointRecord(id, payloads.get(id), null, null, null))
        .toList();
  }

  /** Returns the live points that match the filter. */
  public List<PointRecord> matching(Filter filter) {
    return points.entrySet().stream()
        .filter(point -> point.getValue().alive() && matches(point.getKey(), filter))
        .map(Map.Entry::getKey)
        .map(id -> new PointRecord(id, payloads.get(id), null, null, null))
        .toList();
  }

  private boolean matches(PointId id, Filter filter) {
    return (filter.must() == null || filter.must().stream().allMatch(one -> matches(id, one)))
        && (filter.mustNot() == null
            || filter.mustNot().stream().noneMatch(one -> matches(id, one)));
  }

  /** Evaluates the kinds of condition that the simulation uses. */
  private boolean matches(PointId id, Condition condition) {
    if (condition instanceof Condition.Field field
        && field.match() instanceof Condition.Match.Int(var value)) {
      return Objects.equals(
          Payloads.decode(payloads.getOrDefault(id, Payload.EMPTY)).get(field.key().root()), value);
    }
    return (condition instanceof Condition.HasId(var ids) && ids.contains(id))
        || (condition instanceof Condition.HashIn ranges
            && PointIdShardingHash.isIn(PointIdShardingHash.of(id), ranges))
        || (condition instanceof Condition.Sub(var filter) && matches(id, filter));
  }

  /** Returns the live points with the stamp of their last write. */
  public Map<PointId, Stamp> alive() {
    var alive = new TreeMap<PointId, Stamp>();
    points.forEach((id, stamps) -> {
      if (stamps.alive()) {
        alive.put(id, stamps.latest());
      }
    });
    return alive;
  }

  Digest digest() {
    var digest = new DigestBuilder();
    alive().forEach((id, stamp) -> digest.add(id, Payload.EMPTY, Map.of("v", value(stamp))));
    return digest.digest();
  }

  private static VectorValue value(Stamp stamp) {
    return new VectorValue.Dense(
        new float[] {
          Float.intBitsToFloat((int) (stamp.hlt() & 0x3FFF_FFFF)),
          stamp.hlt() >>> 30,
          stamp.peer().value()
        });
  }
}
