package io.sampo.storage.digest;

import io.sampo.storage.hash.SipHash;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.VectorValue;
import java.util.Map;

/** Computes a digest from points, each added once in any order. Not thread-safe. */
public final class DigestBuilder {
  private final long[] buckets = new long[Digest.BUCKETS];
  private long points;

  /** Adds a point. Its vectors must be as stored, so already normalized for cosine. */
  public void add(PointId id, Payload payload, Map<String, VectorValue> vectors) {
    buckets[bucketOf(id)] += hashOf(id, payload, vectors);
    points++;
  }

  /** Returns what a point adds to its bucket. */
  public static long hashOf(PointId id, Payload payload, Map<String, VectorValue> vectors) {
    return ContentHash.with(
        ContentHash.with(hash(id), ContentHash.payload(payload)), ContentHash.vectors(vectors));
  }

  private static long hash(PointId id) {
    return switch (id) {
      case PointId.Num(var value) -> SipHash.of(value);
      case PointId.Uuid(var high, var low) -> SipHash.of(high, low);
    };
  }

  /** Returns the digest bucket of a point id. */
  public static int bucketOf(PointId id) {
    return (int) (hash(id) >>> (Long.SIZE - Byte.SIZE));
  }

  public Digest digest() {
    return new Digest(points, buckets.clone());
  }
}
