package io.sampo.storage.journal;

/** Receives retained WAL events in sequence number order. */
@FunctionalInterface
public interface RetainedWalEventConsumer {
  /** Receives one deserialized event, and returns false to stop reading. */
  boolean event(long sequenceNumber, Object event) throws Exception;
}
