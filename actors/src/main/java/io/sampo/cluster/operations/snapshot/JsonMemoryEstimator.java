package io.sampo.cluster.operations.snapshot;

import io.sampo.storage.model.Reservation;

/** Reserves memory for parsing a header, manifest or backup record of untrusted size. */
final class JsonMemoryEstimator {
  /** Estimated heap per JSON value: the tree node, its parent's entry and the mapped object. */
  private static final int BYTES_PER_VALUE = 160;

  /** Estimated heap per input byte: copies of the text and the strings decoded from it. */
  private static final int BYTES_PER_BYTE = 3;

  private JsonMemoryEstimator() {}

  /** Returns {@code json} once the memory for its tree is reserved. */
  static byte[] reserved(byte[] json, Reservation memory) {
    long values = 0;
    for (byte each : json) {
      if (each == ',' || each == '{' || each == '[') {
        values++;
      }
    }
    memory.grow(values * BYTES_PER_VALUE + (long) json.length * BYTES_PER_BYTE);
    return json;
  }
}
