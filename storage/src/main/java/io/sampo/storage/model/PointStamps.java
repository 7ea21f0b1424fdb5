package io.sampo.storage.model;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The last-writer-wins timestamps of a point. Its registers are its existence and its <i>cells</i>:
 * each top-level payload key and each named vector. Some writes cover several registers:
 *
 * <ul>
 *   <li>An upsert or delete writes all cells; those that it does not set become absent.
 *   <li>Overwriting the payload writes all payload keys.
 * </ul>
 *
 * <p>Most points therefore need one stamp, and only cells written later have their own, even if
 * absent. Joining stamps is commutative, associative and idempotent (a state-based CRDT, Shapiro et
 * al. 2011 §2.2).
 *
 * @param existence stamp of the last upsert or delete
 * @param alive false after a delete; later cell writes are then retained but hidden, in case a
 *     delayed upsert arrives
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
  /** The stamps of a point that has never been written. */
  public static final PointStamps UNKNOWN =
      new PointStamps(Stamp.BEGINNING, false, null, Map.of(), Map.of());

  public PointStamps {
    keys = Map.copyOf(keys);
    vectors = Map.copyOf(vectors);
  }

  /** Returns the stamps of an upsert. */
  public static PointStamps put(Stamp at) {
    return new PointStamps(at, true, null, Map.of(), Map.of());
  }

  /** Returns the stamps of a delete. */
  public static PointStamps deleted(Stamp at) {
    return new PointStamps(at, false, null, Map.of(), Map.of());
  }

  /** Returns the stamps of a payload overwrite, which does not affect existence. */
  public static PointStamps payload(Stamp at) {
    return new PointStamps(Stamp.BEGINNING, false, at, Map.of(), Map.of());
  }

  /** Returns the stamps of a write to these payload keys, which does not affect existence. */
  public static PointStamps keys(Collection<String> names, Stamp at) {
    return new PointStamps(Stamp.BEGINNING, false, null, all(names, at), Map.of());
  }

  /** Returns the stamps of a write to these vectors, which does not affect existence. */
  public static PointStamps vectors(Collection<String> names, Stamp at) {
    return new PointStamps(Stamp.BEGINNING, false, null, Map.of(), all(names, at));
  }

  private static Map<String, Stamp> all(Collection<String> names, Stamp at) {
    var stamps = new HashMap<String, Stamp>();
    names.forEach(name -> stamps.put(name, at));
    return stamps;
  }

  /** Returns true if the existence stamp covers all cells. */
  public boolean isPlain() {
    return payload == null && keys.isEmpty() && vectors.isEmpty();
  }

  /** Returns the stamp of the last write to a payload key. */
  public Stamp ofKey(String name) {
    return keys.getOrDefault(name, ofPayload());
  }

  /** Returns the stamp of the last write to a vector. */
  public Stamp ofVector(String name) {
    return vectors.getOrDefault(name, existence);
  }

  private Stamp ofPayload() {
    return payload == null ? existence : payload;
  }

  /** Returns the latest stamp of any register. */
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

  /** Merges two sets of stamps, taking the later one per register. */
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

  /** Drops the cell stamps older than {@code hlt}, below which no conflicting write can arrive. */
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
