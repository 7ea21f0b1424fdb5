package io.sampo.storage.model;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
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
public record PointStamps(
    Stamp existence,
    boolean alive,
    @Nullable Stamp payload,
    Map<String, Stamp> keys,
    Map<String, Stamp> vectors) {
  /** The last-writer-wins timestamps of a point that has never been written. */
  public static final PointStamps UNKNOWN =
      new PointStamps(Stamp.BEGINNING, false, null, Map.of(), Map.of());

  public PointStamps {
    keys = Map.copyOf(keys);
    vectors = Map.copyOf(vectors);
  }

  /** Returns the last-writer-wins timestamps of a point upserted at the given time. */
  public static PointStamps put(Stamp at) {
    return new PointStamps(at, true, null, Map.of(), Map.of());
  }

  /** Returns the last-writer-wins timestamps of a point deleted at the given time. */
  public static PointStamps deleted(Stamp at) {
    return new PointStamps(at, false, null, Map.of(), Map.of());
  }

  /** Returns timestamps that record only an overwrite of the payload at the given time. */
  public static PointStamps payload(Stamp at) {
    return new PointStamps(Stamp.BEGINNING, false, at, Map.of(), Map.of());
  }

  /** Returns timestamps that record only a write to these payload keys at the given time. */
  public static PointStamps keys(Collection<String> names, Stamp at) {
    return new PointStamps(Stamp.BEGINNING, false, null, all(names, at), Map.of());
  }

  /** Returns timestamps that record only a write to these named vectors at the given time. */
  public static PointStamps vectors(Collection<String> names, Stamp at) {
    return new PointStamps(Stamp.BEGINNING, false, null, Map.of(), all(names, at));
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

  private Stamp ofPayload() {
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

  /** Merges a point's timestamps, taking the later one for existence and each key and vector. */
  public PointStamps joined(PointStamps others) {
    var exists = others.existence.isAfter(existence) ? others : this;
    var whole = Stamp.later(ofPayload(), others.ofPayload());
    return new PointStamps(
        exists.existence,
        exists.alive,
        whole.isAfter(exists.existence) ? whole : null,
        joined(keys, others.keys, whole),
        joined(vectors, others.vectors, exists.existence));
  }

  /** Returns a copy without the payload and vector timestamps older than {@code hlt}. */
  public PointStamps since(long hlt) {
    if (isPlain()) {
      return this;
    }
    return new PointStamps(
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
}
