package io.sampo.storage.journal;

import java.util.concurrent.Callable;

/**
 * A replayed event that is still encoded in the mapped WAL. Pekko has no backpressure for replays,
 * so decoded events of all replicas would wait in their mailboxes at once. The actor decodes each
 * in its event adapter instead.
 */
public final class ReplayedEvent {
  /** Marker for serializers whose replayed events are decoded by the actor, not by the journal. */
  public interface Deferring {}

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
