package io.sampo.storage.journal;

import java.nio.ByteBuffer;

/**
 * An event that can serialize itself into the WAL. The commit loop calls its methods, repeatedly if
 * the buffer is too small. Any exception rejects the event's atomic write.
 */
interface WalSerializableEvent {
  String persistenceId();

  /**
   * Returns the event's sequence number, which must exceed all earlier ones of the same replica.
   */
  long sequenceNumber();

  /** Returns the metadata for deserializing the body. */
  EventSerializationMetadata meta() throws Exception;

  /**
   * Writes the body at the position of the little-endian buffer {@code out}.
   *
   * @throws java.nio.BufferOverflowException if it does not fit
   */
  void writeBody(ByteBuffer out) throws Exception;
}
