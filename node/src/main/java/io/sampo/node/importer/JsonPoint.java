package io.sampo.node.importer;

import io.sampo.storage.model.PointId;

/**
 * A point whose vectors and payload are kept as the source's raw JSON, so that numbers are copied
 * without conversion.
 */
@SuppressWarnings("ArrayRecordComponent") // never modified, and compared by PointComparator
record JsonPoint(PointId id, byte[] vector, byte[] payload) {
  /** Upper bound of a point's JSON overhead: a UUID, field names and punctuation. */
  private static final int FRAME_BYTES = 72;

  /** Returns an upper bound of the point's size in a request. */
  int sizeBytes() {
    return FRAME_BYTES + vector.length + payload.length;
  }
}
