package io.sampo.storage.shard;

import io.sampo.storage.model.HardwareUsageCounter;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.scheduling.ReadPool;
import io.sampo.storage.scheduling.ReadTask;
import io.sampo.storage.scheduling.ReadTicket;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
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
 * @param ticket the collection and tenant in whose turns the read runs
 * @param views keeps the local views for later steps, or {@code null} if none follows
 */
public record Deadline(
    String operation,
    Duration allowed,
    long atNanos,
    @Nullable HardwareUsageCounter usage,
    Reservation memory,
    long maxContentBytes,
    ProfileStep profile,
    ReadTicket ticket,
    @Nullable ViewKeeper views) {
  /** The value of {@code maxContentBytes} that lets a read load all payloads and vectors. */
  public static final long ALL_CONTENT = Long.MAX_VALUE;

  /** Upper limit for timeouts, so that their nanoseconds fit in a {@code long}. */
  private static final Duration MAX_TIMEOUT = Duration.ofDays(100 * 365);

  public Deadline(String operation, Duration allowed, long atNanos) {
    this(
        operation,
        allowed,
        atNanos,
        null,
        Reservation.UNLIMITED,
        ALL_CONTENT,
        ProfileStep.NONE,
        ReadTicket.INTERNAL,
        null);
  }

  public static Deadline in(String operation, Duration allowed) {
    var timeout = allowed.compareTo(MAX_TIMEOUT) < 0 ? allowed : MAX_TIMEOUT;
    return new Deadline(operation, timeout, System.nanoTime() + timeout.toNanos());
  }

  /** Returns the same deadline, with {@code account} attached to record the read's I/O usage. */
  public Deadline chargedTo(@Nullable HardwareUsageCounter account) {
    return new Deadline(
        operation, allowed, atNanos, account, memory, maxContentBytes, profile, ticket, views);
  }

  /**
   * Returns the same deadline with a different memory reservation. A deadline also carries the
   * reservation to which the read charges its buffers and results.
   */
  public Deadline reserving(Reservation reservation) {
    return new Deadline(
        operation, allowed, atNanos, usage, reservation, maxContentBytes, profile, ticket, views);
  }

  /**
   * Returns the same deadline with a limit on the payload and vector bytes that the read may load.
   */
  public Deadline loadingAtMost(long bytes) {
    return new Deadline(operation, allowed, atNanos, usage, memory, bytes, profile, ticket, views);
  }

  /** Returns a copy that expires {@code nanos} later, to exclude a pause from the timeout. */
  public Deadline postponed(long nanos) {
    return new Deadline(
        operation,
        allowed,
        atNanos + nanos,
        usage,
        memory,
        maxContentBytes,
        profile,
        ticket,
        views);
  }

  /** Returns the same deadline for work that is recorded below {@code step}. */
  public Deadline within(ProfileStep step) {
    return step.equals(profile)
        ? this
        : new Deadline(
            operation, allowed, atNanos, usage, memory, maxContentBytes, step, ticket, views);
  }

  /** Returns the remaining time, which is negative after expiry. */
  public long remainingNanos() {
    return atNanos - System.nanoTime();
  }

  /** Returns the same deadline for a read that runs in the turns of {@code other}. */
  public Deadline scheduledAs(ReadTicket other) {
    return new Deadline(
        operation, allowed, atNanos, usage, memory, maxContentBytes, profile, other, views);
  }

  /**
   * Returns the same deadline for a step whose local views must last until {@code keeper} closes.
   */
  public Deadline keptBy(@Nullable ViewKeeper keeper) {
    return new Deadline(
        operation, allowed, atNanos, usage, memory, maxContentBytes, profile, ticket, keeper);
  }

  /**
   * Submits the read of a shard to the read threads. If they reject it, {@code onRejected} gets the
   * error instead, possibly on this thread.
   */
  public void submit(
      Executor reads, ReadTask.Kind kind, Runnable work, Consumer<RejectedException> onRejected) {
    Consumer<ReadTask.Refusal> reject =
        refusal -> {
          profile.dequeue();
          onRejected.accept(new RejectedException(refusal.rejection(timeout())));
        };
    reads.execute(new ReadTask(ticket, kind, atNanos, work, reject));
  }

  /** Returns an executor for further work of a read that has started, which rejects nothing. */
  public Executor followingUp(Executor reads) {
    return work -> reads.execute(ReadTask.followUp(ticket, work));
  }

  /**
   * Throws a timeout error if the deadline has passed. On a read thread, it may also pause while
   * other tenants have their turns.
   */
  public void check() {
    long nowNanos = System.nanoTime();
    if (nowNanos - atNanos > 0) {
      throw new RejectedException(timeout());
    }
    long pausedNanos = ReadPool.offerSlot(nowNanos);
    if (pausedNanos > 0) {
      profile.addWait(pausedNanos);
    }
  }

  private Rejection timeout() {
    return new Rejection.Timeout(operation, allowed);
  }
}
