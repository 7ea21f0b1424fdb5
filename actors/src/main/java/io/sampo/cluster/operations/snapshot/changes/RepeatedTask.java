package io.sampo.cluster.operations.snapshot.changes;

import io.sampo.cluster.data.access.ErrorTextTruncator;
import io.sampo.storage.shard.FutureExceptionUnwrapper;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Blocking work that runs once per archive interval, and never twice at once. After a failure it
 * backs off. Thread-safe.
 */
final class RepeatedTask {
  private static final Duration FIRST_BACKOFF = Duration.ofMillis(200);
  private static final int MAX_DOUBLINGS = 12;
  private static final int MAX_ERROR_CHARS = 500;

  /** Replicas that are opening or catching up cause a failure or two, which need no warning. */
  private static final int QUIET_FAILURES = 2;

  private final ArchiveContext node;
  private final Duration maxBackoff;
  private final Runnable work;
  private final Consumer<String> warn;

  private boolean isRunning;
  private long dueNanos;
  private int failures;
  private @Nullable String error;

  /** Creates a task that is due; {@code warn} receives one error of each series. */
  RepeatedTask(ArchiveContext node, Duration maxBackoff, Runnable work, Consumer<String> warn) {
    this.node = node;
    this.maxBackoff = maxBackoff;
    this.work = work;
    this.warn = warn;
    dueNanos = node.scheduler().nanoTime();
  }

  synchronized void startIfDue() {
    long now = node.scheduler().nanoTime();
    if (!isRunning && now - dueNanos >= 0) {
      isRunning = true;
      dueNanos = now + node.interval().toNanos();
      var _ =
          CompletableFuture.runAsync(work, node.tasks())
              .whenComplete((_, failure) -> ended(failure));
    }
  }

  /** Makes the task due at the next {@link #startIfDue}, unless it is backing off. */
  synchronized void hurry() {
    if (failures == 0) {
      dueNanos = node.scheduler().nanoTime();
    }
  }

  /** Starts the task now, unless it is running or backing off. */
  synchronized void wake() {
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
    long backoff = FIRST_BACKOFF.toNanos() << Math.min(failures, MAX_DOUBLINGS);
    dueNanos = node.scheduler().nanoTime() + Math.min(backoff, maxBackoff.toNanos());
    var cause = FutureExceptionUnwrapper.cause(failure);
    var text = Objects.requireNonNullElseGet(cause.getMessage(), cause::toString);
    error = ErrorTextTruncator.abbreviate(text, MAX_ERROR_CHARS);
    if (failures++ == QUIET_FAILURES) {
      warn.accept(error);
    }
  }

  /** Returns why the last run failed. */
  synchronized Optional<String> error() {
    return Optional.ofNullable(error);
  }
}
