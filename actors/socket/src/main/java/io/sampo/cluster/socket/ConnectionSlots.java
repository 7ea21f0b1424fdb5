package io.sampo.cluster.socket;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Bounds the connections of a port. If it is full, a new connection replaces the one that has been
 * idle longest, so that a client cannot keep others out by holding connections. Thread-safe.
 */
final class ConnectionSlots {
  /** A connection that was used more recently probably has its next request on the way. */
  private static final Duration MIN_IDLE = Duration.ofSeconds(1);

  /** How soon a full port looks again for an idle connection. */
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  private final Set<OpenConnection> open = ConcurrentHashMap.newKeySet();
  private final Semaphore free;

  ConnectionSlots(int slots) {
    free = new Semaphore(slots);
  }

  /** Returns the entry of a new connection. Blocks while all slots are in use. */
  OpenConnection acquire() throws InterruptedException {
    boolean hasSlot = free.tryAcquire();
    while (!hasSlot) {
      evictIdlest();
      hasSlot = free.tryAcquire(RETRY_DELAY.toNanos(), TimeUnit.NANOSECONDS);
    }
    var connection = new OpenConnection();
    open.add(connection);
    return connection;
  }

  void release(OpenConnection connection) {
    open.remove(connection);
    free.release();
  }

  private void evictIdlest() {
    long now = System.nanoTime();
    long longest = MIN_IDLE.toNanos();
    OpenConnection idlest = null;
    for (var connection : open) {
      long idle = connection.idleNanos(now);
      if (idle > longest) {
        longest = idle;
        idlest = connection;
      }
    }
    if (idlest != null) {
      idlest.evict();
    }
  }
}
