package io.sampo.storage.journal;

import java.nio.ByteBuffer;

/** Receives the events of a replay in sequence number order. */
interface ReplayEventSink {
  /** Receives one event. The body is little-endian and stays valid while it is referenced. */
  void event(long sequenceNumber, EventSerializationMetadata meta, ByteBuffer body)
      throws Exception;
}
