package io.sampo.storage.journal;

import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import java.nio.ByteBuffer;

/** Receives the events of a replay in sequence number order. */
interface ReplayEventSink {
  /** Receives one event. The body is little-endian and stays valid while it is referenced. */
  void event(long sequenceNumber, EventSerializationMetadata meta, ByteBuffer body);

  /** Receives the damage in place of an event. The replay continues unless this throws. */
  default void lost(long sequenceNumber, StorageFailure.Corrupt damage) {
    throw new StorageException(damage);
  }
}
