package io.sampo.storage.shard;

import io.sampo.storage.model.HardwareUsageCounter;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Reservation;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The per-request context of a read: its expiry time, I/O accounting and memory limits. The expiry
 * is checked between blocks of work, so a read overruns it by a few milliseconds at most.
 *
 * @param atNanos the expiry time, as in {@link System#nanoTime()}
 * @param usage the account to charge for I/O, or {@code null}
 * @param memory the request's reservation, for scratch space and results
 * @param maxContentBytes a shard loads payloads and vectors up to this total size, and returns the
 *     remaining points without them
 * @param profile the step below which the read records its work
 */
public record Deadline(
    String operation,
    Duration allowed,
    long atNanos,
    @Nullable HardwareUsageCounter usage,
    Reservation memory,
    long maxContentBytes,
    ProfileStep profile) {
  /** The value of {@code maxContentBytes} that lets a read load all payloads and vectors. */
  public static final long ALL_CONTENT = Long.MAX_VALUE;

  /** Upper limit for timeouts, so that their nanoseconds fit in a {@code long}. */
  private static final Duration MAX_TIMEOUT = Duration.ofDays(100 * 365);

  public Deadline(String operation, Duration allowed, long atNanos) {
    this(operation, allowed, atNanos, null, Reservation.UNLIMITED, ALL_CONTENT, ProfileStep.NONE);
  }

  public static Deadline in(String operation, Duration allowed) {
    var timeout = allowed.compareTo(MAX_TIMEOUT) < 0 ? allowed : MAX_TIMEOUT;
    return new Deadline(operation, timeout, System.nanoTime() + timeout.toNanos());
  }

  /** Returns the same deadline, with {@code account} attached to record the read's I/O usage. */
  public Deadline chargedTo(@Nullable HardwareUsageCounter account) {
    return new Deadline(operation, allowed, atNanos, account, memory, maxContentBytes, profile);
  }

  /**
   * Returns the same deadline with a different memory reservation. A deadline also carries the
   * reservation to which the read charges its buffers and results.
   */
  public Deadline reserving(Reservation reservation) {
    return new Deadline(operation, allowed, atNanos, usage, reservation, maxContentBytes, profile);
  }

  /**
   * Returns the same deadline with a limit on the payload and vector bytes that the read may load.
   */
  public Deadline loadingAtMost(long bytes) {
    return new Deadline(operation, allowed, atNanos, usage, memory, bytes, profile);
  }

  /** Returns a copy that expires {@code nanos} later, to exclude a pause from the timeout. */
  public Deadline postponed(long nanos) {
    return new Deadline(
        operation, allowed, atNanos + nanos, usage, memory, maxContentBytes, profile);
  }

  /** Returns the same deadline for work that is recorded below {@code step}. */
  public Deadline within(ProfileStep step) {
    return step.equals(profile)
        ? this
        : new Deadline(operation, allowed, atNanos, usage, memory, maxContentBytes, step);
  }

  /** Returns the remaining time, which is negative after expiry. */
  public long remainingNanos() {
    return atNanos - System.nanoTime();
  }

  /** Throws a timeout error if the deadline has passed. */
  public void check() {
    if (System.nanoTime() - atNanos > 0) {
      throw new RejectedException(new Rejection.Timeout(operation, allowed));
    }
  }
}
