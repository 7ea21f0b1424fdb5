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
 * @param maxContentBytes a shard loads payloads and vectors of the first points up to this size,
 *     and returns the remaining points without them
 */
public record Deadline(
    String operation,
    Duration allowed,
    long atNanos,
    @Nullable UsageAccount usage,
    Reservation memory,
    long maxContentBytes) {
  /** Load the payload and vectors of every point. */
  public static final long ALL_CONTENT = Long.MAX_VALUE;

  /** Longer timeouts are cut to this one, so that their nanoseconds fit a {@code long}. */
  private static final Duration MAX_TIMEOUT = Duration.ofDays(100 * 365);

  /** Without an account. */
  public Deadline(String operation, Duration allowed, long atNanos) {
    this(operation, allowed, atNanos, null, Reservation.UNLIMITED, ALL_CONTENT);
  }

  public static Deadline in(String operation, Duration allowed) {
    var timeout = allowed.compareTo(MAX_TIMEOUT) < 0 ? allowed : MAX_TIMEOUT;
    return new Deadline(operation, timeout, System.nanoTime() + timeout.toNanos());
  }

  /** The same with that account. */
  public Deadline chargedTo(@Nullable UsageAccount account) {
    return new Deadline(operation, allowed, atNanos, account, memory, maxContentBytes);
  }

  /** The same deadline for a read that reserves its memory from {@code reservation}. */
  public Deadline reserving(Reservation reservation) {
    return new Deadline(operation, allowed, atNanos, usage, reservation, maxContentBytes);
  }

  /** The same deadline for a read that loads at most {@code bytes} of payloads and vectors. */
  public Deadline loadingAtMost(long bytes) {
    return new Deadline(operation, allowed, atNanos, usage, memory, bytes);
  }

  /** This deadline, later by a time that does not count against the timeout. */
  public Deadline postponed(long nanos) {
    return new Deadline(operation, allowed, atNanos + nanos, usage, memory, maxContentBytes);
  }

  /** The time that is left; negative once it is up. */
  public long remainingNanos() {
    return atNanos - System.nanoTime();
  }

  /** Refuses to go on once the time is up. */
  public void check() {
    if (System.nanoTime() - atNanos > 0) {
      throw new RefusedException(new Refusal.Timeout(operation, allowed));
    }
  }
}
