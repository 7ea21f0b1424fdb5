package io.sampo.storage.filter;

import io.sampo.storage.hash.SipHash;
import io.sampo.storage.model.PointId;

/**
 * The hash of the {@code slice} condition: SipHash-2-4 of an id's bytes (8 little-endian for
 * integers, 16 for UUIDs). Clients rely on its values.
 */
final class PointIdSliceHash {
  private PointIdSliceHash() {}

  static long of(PointId id) {
    return switch (id) {
      case PointId.Num(var value) -> SipHash.of(value);
      case PointId.Uuid(var high, var low) ->
          SipHash.of(Long.reverseBytes(high), Long.reverseBytes(low));
    };
  }

  /** Returns true if the id's unsigned hash modulo {@code total} equals {@code index}. */
  static boolean isIn(PointId id, long total, long index) {
    return Long.remainderUnsigned(of(id), total) == index;
  }
}
