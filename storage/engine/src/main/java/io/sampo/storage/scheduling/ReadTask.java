package io.sampo.storage.scheduling;

import io.sampo.storage.model.Rejection;
import java.util.function.Consumer;

/**
 * Work with what a {@link ReadPool} needs to schedule it. Any other executor just runs it.
 *
 * @param expiresAtNanos the deadline, as in {@link System#nanoTime()}
 * @param onRejected is called instead of {@code work} if the pool does not run the task
 */
public record ReadTask(
    ReadTicket ticket, Kind kind, long expiresAtNanos, Runnable work, Consumer<Refusal> onRejected)
    implements Runnable {
  public enum Kind {
    /** A read of a shard. */
    READ,
    /** Loads payloads and vectors of hits, ahead of the tenant's other tasks. */
    CONTENT,
    /** Helps or continues a read that was admitted. It is never rejected. */
    FOLLOW_UP
  }

  /** Why a task does not run. */
  public enum Refusal {
    /** The tenant's part of the queue is full. */
    FULL,
    /** The request cannot start, or has not started, within its timeout. */
    LATE,
    /** The request has run, and has used up its timeout. */
    EXPIRED;

    /** Returns the client's error. */
    public Rejection rejection(Rejection timeout) {
      return switch (this) {
        case FULL ->
            new Rejection.Overloaded(
                "too many reads are waiting (limit: 64 of one tenant for each MiB of heap); retry later");
        case LATE ->
            new Rejection.Overloaded(
                "the read cannot start within its timeout, because others are waiting; retry later");
        case EXPIRED -> timeout;
      };
    }
  }

  public static ReadTask followUp(ReadTicket ticket, Runnable work) {
    return new ReadTask(ticket, Kind.FOLLOW_UP, 0, work, _ -> {});
  }

  /** Returns a task that is scheduled like this one. */
  public ReadTask withWork(Runnable other) {
    return new ReadTask(ticket, kind, expiresAtNanos, other, onRejected);
  }

  boolean mayBeRejected() {
    return kind != Kind.FOLLOW_UP && ticket.origin != ReadTicket.Origin.NODE;
  }

  @Override
  public void run() {
    work.run();
  }
}
