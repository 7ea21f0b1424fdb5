package io.sampo.storage.model;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The last-writer-wins timestamps (stamps) of a point. Its existence, each top-level payload key
 * and each named vector is a separate register. Some writes cover several registers:
 *
 * <ul>
 *   <li>An upsert or delete writes all of them; those that it does not set become absent.
 *   <li>Overwriting the payload writes all payload keys.
 * </ul>
 *
 * <p>Most points therefore need one stamp, and only keys and vectors written later have their own,
 * even if absent. Joining stamps is commutative, associative and idempotent (a state-based CRDT,
 * Shapiro et al. 2011 §2.2).
 *
 * @param existence stamp of the last upsert or delete
 * @param alive false after a delete; later key and vector writes are then retained but hidden, in
 *     case a delayed upsert arrives
 * @param payload stamp of the last payload overwrite, if after {@code existence}
 * @param keys stamps of the payload keys written after the whole payload
 * @param vectors stamps of the vectors written after {@code existence}
 */
public record PointWriteTimestamps(
    Stamp existence,
    boolean alive,
    @Nullable Stamp payload,
    Map<String, Stamp> keys,
    Map<String, Stamp> vectors) {
  /** The last-writer-wins timestamps of a point that has never been written. */
  public static final PointWriteTimestamps UNKNOWN =
      new PointWriteTimestamps(Stamp.BEGINNING, false, null, Map.of(), Map.of());

  public PointWriteTimestamps {
    keys = Map.copyOf(keys);
    vectors = Map.copyOf(vectors);
  }

  /** Returns the last-writer-wins timestamps of a point upserted at the given time. */
  public static PointWriteTimestamps put(Stamp at) {
    return new PointWriteTimestamps(at, true, null, Map.of(), Map.of());
  }

  /** Returns the last-writer-wins timestamps of a point deleted at the given time. */
  public static PointWriteTimestamps deleted(Stamp at) {
    return new PointWriteTimestamps(at, false, null, Map.of(), Map.of());
  }

  /** Returns the last-writer-wins timestamps of a write that replaces only the payload. */
  public static PointWriteTimestamps payload(Stamp at) {
    return new PointWriteTimestamps(Stamp.BEGINNING, false, at, Map.of(), Map.of());
  }

  /** Returns the last-writer-wins timestamps of a write that changes only these payload keys. */
  public static PointWriteTimestamps keys(Collection<String> names, Stamp at) {
    return new PointWriteTimestamps(Stamp.BEGINNING, false, null, all(names, at), Map.of());
  }

  /** Returns the last-writer-wins timestamps of a write that changes only these named vectors. */
  public static PointWriteTimestamps vectors(Collection<String> names, Stamp at) {
    return new PointWriteTimestamps(Stamp.BEGINNING, false, null, Map.of(), all(names, at));
  }

  private static Map<String, Stamp> all(Collection<String> names, Stamp at) {
    var stamps = new HashMap<String, Stamp>();
    names.forEach(name -> stamps.put(name, at));
    return stamps;
  }

  /** Returns true if no payload or vector was written after the last upsert or delete. */
  public boolean isPlain() {
    return payload == null && keys.isEmpty() && vectors.isEmpty();
  }

  /** Returns the timestamp of the last write to a top-level payload key. */
  public Stamp ofKey(String name) {
    return keys.getOrDefault(name, ofPayload());
  }

  /** Returns the timestamp of the last write to a named vector. */
  public Stamp ofVector(String name) {
    return vectors.getOrDefault(name, existence);
  }

  /** Returns the timestamp of the last write that replaced the whole payload. */
  public Stamp ofPayload() {
    return payload == null ? existence : payload;
  }

  /** Returns the timestamp of the last write to any part of the point. */
  public Stamp latest() {
    var latest = ofPayload();
    for (var stamp : keys.values()) {
      latest = Stamp.later(latest, stamp);
    }
    for (var stamp : vectors.values()) {
      latest = Stamp.later(latest, stamp);
    }
    return latest;
  }

  /** Returns true if the write with this timestamp is the last one to any part of the point. */
  public boolean has(Stamp write) {
    return Stream.of(List.of(existence, ofPayload()), keys.values(), vectors.values())
        .flatMap(Collection::stream)
        .anyMatch(stamp -> !stamp.isAfter(write) && !write.isAfter(stamp));
  }

  /** Merges a point's timestamps, taking the later one for existence and each key and vector. */
  public PointWriteTimestamps joined(PointWriteTimestamps others) {
    var exists = others.existence.isAfter(existence) ? others : this;
    var whole = Stamp.later(ofPayload(), others.ofPayload());
    return new PointWriteTimestamps(
        exists.existence,
        exists.alive,
        whole.isAfter(exists.existence) ? whole : null,
        joined(keys, others.keys, whole),
        joined(vectors, others.vectors, exists.existence));
  }

  /** Returns a copy without the payload and vector timestamps older than {@code hlt}. */
  public PointWriteTimestamps since(long hlt) {
    if (isPlain()) {
      return this;
    }
    return new PointWriteTimestamps(
        existence,
        alive,
        payload != null && payload.hlt() < hlt ? null : payload,
        since(keys, hlt),
        since(vectors, hlt));
  }

  private static Map<String, Stamp> since(Map<String, Stamp> stamps, long hlt) {
    var later = new HashMap<>(stamps);
    later.values().removeIf(stamp -> stamp.hlt() < hlt);
    return later;
  }

  private static Map<String, Stamp> joined(
      Map<String, Stamp> some, Map<String, Stamp> others, Stamp below) {
    if (some.isEmpty() && others.isEmpty()) {
      return Map.of();
    }
    var joined = new HashMap<>(some);
    others.forEach((name, stamp) -> joined.merge(name, stamp, Stamp::later));
    joined.values().removeIf(stamp -> !stamp.isAfter(below));
    return joined;
  }

  /** Returns these stamps without those of the named vectors that match. */
  public PointWriteTimestamps withoutVectors(Predicate<String> names) {
    var kept = new HashMap<>(vectors);
    kept.keySet().removeIf(names);
    return new PointWriteTimestamps(existence, alive, payload, keys, kept);
  }
}
