package io.sampo.shard.actor;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * What a replica remembers of its clock from one run of its actor to the next. The actor's thread
 * owns it, except that the host's thread calls {@link #keepId} while it closes the replica.
 */
final class ReplicaClock {
  private final AtomicBoolean isShifted = new AtomicBoolean();
  private int lastId;
  private volatile boolean keepsId;

  /**
   * Returns a new clock id, higher than the previous one. As a Kafka producer's does, the id
   * identifies the writes of one run of the replica's actor.
   */
  int nextId(int atLeast) {
    if (!keepsId) {
      lastId = Math.max(lastId + 1, atLeast);
    }
    keepsId = false;
    return lastId;
  }

  /**
   * Lets the next actor continue with the last id, because no write is in flight. Otherwise each
   * opening of an idle replica would grow the version vector.
   */
  void keepId() {
    keepsId = true;
  }

  /** Records whether the clock runs ahead of the wall clock, and returns whether it did before. */
  boolean getAndSetShifted(boolean shifted) {
    return isShifted.getAndSet(shifted);
  }
}
