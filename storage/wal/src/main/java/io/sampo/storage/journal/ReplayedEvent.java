package io.sampo.storage.journal;

import io.sampo.storage.io.StorageFailure;
import java.util.concurrent.Callable;

/**
 * A replayed WAL event that has not been deserialized yet. The receiving actor deserializes it in
 * its event adapter. This saves memory: Pekko replays without backpressure, so the events of all
 * replicas wait in their mailboxes at the same time.
 */
public final class ReplayedEvent {
  /** Marker for serializers whose replayed events are decoded by the actor, not by the journal. */
  public interface Deferring {}

  /**
   * Is replayed in place of a damaged event. Only the actor knows whether it has flushed the event,
   * and it must fail its recovery if not.
   */
  public record Lost(long sequenceNumber, StorageFailure.Corrupt damage) {}

  private final Callable<Object> decoder;

  ReplayedEvent(Callable<Object> decoder) {
    this.decoder = decoder;
  }

  /** Deserializes the event. Call it only once. */
  public Object decode() {
    try {
      return decoder.call();
    } catch (Exception e) {
      throw new IllegalStateException("an event of the WAL cannot be decoded: " + e, e);
    }
  }
}
