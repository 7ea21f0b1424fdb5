package io.sampo.storage.shard;

import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.UsageAccount;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * When a read gives up. Checked between blocks of work, so that a read ends a few milliseconds
 * after it at most.
 *
 * @param atNanos on the scale of {@link System#nanoTime()}
 * @param usage is told what the read takes until then; {@code null} = nobody asks
 * @param memory the reservation of the request, for scratch space and results
 */
public record Deadline(
    String operation,
    Duration allowed,
    long atNanos,
    @Nullable UsageAccount usage,
    Reservation memory) {
  /** Without an account. */
  public Deadline(String operation, Duration allowed, long atNanos) {
    this(operation, allowed, atNanos, null, Reservation.UNLIMITED);
  }

  public static Deadline in(String operation, Duration allowed) {
    return new Deadline(operation, allowed, System.nanoTime() + allowed.toNanos());
  }

  /** The same with that account. */
  public Deadline chargedTo(@Nullable UsageAccount account) {
    return new Deadline(operation, allowed, atNanos, account, memory);
  }

  /** The same deadline for a read that reserves its memory from {@code reservation}. */
  public Deadline reserving(Reservation reservation) {
    return new Deadline(operation, allowed, atNanos, usage, reservation);
  }

  /** Refuses to go on once the time is up. */
  public void check() {
    if (System.nanoTime() - atNanos > 0) {
      throw new RefusedException(new Refusal.Timeout(operation, allowed));
    }
  }
}
