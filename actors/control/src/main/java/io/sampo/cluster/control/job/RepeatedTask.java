package io.sampo.cluster.control.job;

import io.sampo.runtime.Backoff;
import io.sampo.runtime.ErrorTextTruncator;
import io.sampo.runtime.Futures;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Blocking work that runs once per interval, and never twice at once. After a failure it backs off.
 * Thread-safe.
 */
public final class RepeatedTask {
  private static final Duration FIRST_BACKOFF = Duration.ofMillis(200);
  private static final Duration MAX_BACKOFF = FIRST_BACKOFF.multipliedBy(4096);
  private static final int MAX_ERROR_CHARS = 500;

  /** Replicas that are opening or catching up cause a failure or two, which need no warning. */
  private static final int QUIET_FAILURES = 2;

  private final LongSupplier nanoTime;
  private final Executor tasks;
  private final Duration interval;
  private final Backoff backoff;
  private final Runnable work;
  private final Consumer<String> warn;

  private boolean isRunning;
  private long dueNanos;
  private int failures;
  private @Nullable String error;

  /** Creates a task that is due; {@code warn} receives one error of each series. */
  public RepeatedTask(
      LongSupplier nanoTime,
      Executor tasks,
      Duration interval,
      Duration maxBackoff,
      Runnable work,
      Consumer<String> warn) {
    this.nanoTime = nanoTime;
    this.tasks = tasks;
    this.interval = interval;
    var max = Collections.min(List.of(maxBackoff, MAX_BACKOFF));
    this.backoff = new Backoff(Collections.min(List.of(FIRST_BACKOFF, max)), max);
    this.work = work;
    this.warn = warn;
    dueNanos = nanoTime.getAsLong();
  }

  public synchronized void startIfDue() {
    long now = nanoTime.getAsLong();
    if (!isRunning && now - dueNanos >= 0) {
      isRunning = true;
      dueNanos = now + interval.toNanos();
      var _ = CompletableFuture.runAsync(work, tasks).whenComplete((_, failure) -> ended(failure));
    }
  }

  /** Makes the task due at the next {@link #startIfDue}, unless it is backing off. */
  public synchronized void hurry() {
    if (failures == 0) {
      dueNanos = nanoTime.getAsLong();
    }
  }

  /** Starts the task now, unless it is running or backing off. */
  public synchronized void wake() {
    hurry();
    startIfDue();
  }

  private synchronized void ended(@Nullable Throwable failure) {
    isRunning = false;
    if (failure == null) {
      failures = 0;
      error = null;
      return;
    }
    dueNanos = nanoTime.getAsLong() + backoff.after(failures + 1).toNanos();
    var cause = Futures.cause(failure);
    var text = Objects.requireNonNullElseGet(cause.getMessage(), cause::toString);
    error = ErrorTextTruncator.abbreviate(text, MAX_ERROR_CHARS);
    if (failures++ == QUIET_FAILURES) {
      warn.accept(error);
    }
  }

  /** Returns why the last run failed. */
  public synchronized Optional<String> error() {
    return Optional.ofNullable(error);
  }
}
