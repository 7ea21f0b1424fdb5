package io.sampo.cluster.raft;

import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;

/** A discrete-event scheduler with virtual time. Events due at the same time run in FIFO order. */
public final class EventScheduler {
  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private long nowNanos = 1;
  private long made;

  private record Event(long atNanos, long number, Runnable task) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      return atNanos == other.atNanos
          ? Long.compare(number, other.number)
          : Long.compare(atNanos, other.atNanos);
    }
  }

  public long nowNanos() {
    return nowNanos;
  }

  public void at(long timeNanos, Runnable task) {
    events.add(new Event(Math.max(nowNanos, timeNanos), made++, task));
  }

  public void after(long delayNanos, Runnable task) {
    at(nowNanos + delayNanos, task);
  }

  /** Runs events for {@code forNanos} of virtual time, or until {@code enough} returns true. */
  public void run(long forNanos, BooleanSupplier enough) {
    var until = nowNanos + forNanos;
    while (!enough.getAsBoolean()) {
      var next = events.peek();
      if (next == null || next.atNanos() > until) {
        nowNanos = until;
        return;
      }
      events.remove();
      nowNanos = next.atNanos();
      next.task().run();
    }
  }
}
