package io.sampo.storage.journal;

import java.nio.ByteBuffer;

/** Receives the events of a replay in sequence number order. */
interface EventSink {
  /**
   * Receives one event.
   *
   * @param body little-endian; valid for as long as it is referenced
   */
  void event(long sequenceNumber, EventMeta meta, ByteBuffer body) throws Exception;
}
