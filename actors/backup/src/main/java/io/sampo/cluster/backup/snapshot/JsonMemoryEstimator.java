package io.sampo.cluster.backup.snapshot;

import io.sampo.storage.model.Reservation;

/**
 * Estimates and reserves the heap needed to parse untrusted JSON, such as a snapshot header, a
 * shard manifest or a backup descriptor.
 */
public final class JsonMemoryEstimator {
  /** Estimated heap per JSON value: the tree node, its parent's entry and the mapped object. */
  private static final int BYTES_PER_VALUE = 160;

  /** Estimated heap per input byte: copies of the text and the strings decoded from it. */
  private static final int HEAP_BYTES_PER_INPUT_BYTE = 3;

  private JsonMemoryEstimator() {}

  /** Reserves the heap needed to parse {@code json}, and returns {@code json} unchanged. */
  public static byte[] reserved(byte[] json, Reservation memory) {
    long values = 0;
    for (byte each : json) {
      if (each == ',' || each == '{' || each == '[') {
        values++;
      }
    }
    memory.grow(values * BYTES_PER_VALUE + (long) json.length * HEAP_BYTES_PER_INPUT_BYTE);
    return json;
  }
}
