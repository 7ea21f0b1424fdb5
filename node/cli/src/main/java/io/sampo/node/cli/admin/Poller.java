package io.sampo.node.cli.admin;

import io.sampo.node.cli.admin.AdminException.Kind;
import io.sampo.node.cli.failure.InterruptibleWait;
import io.sampo.runtime.Ticker;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Handles polling, retries, the timeout and progress reporting for one long-running admin
 * operation. Thread-safe.
 */
public final class Poller {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** How long transient failures are retried: enough for a leader election or a peer restart. */
  private static final Duration MAX_OUTAGE = Duration.ofSeconds(60);

  /**
   * How long rate-limited requests are retried. This is long, because rate limits apply per minute
   * and are shared with other clients.
   */
  private static final Duration MAX_THROTTLING = Duration.ofMinutes(10);

  private final Ticker ticker;
  private final Duration timeout;
  private final Consumer<Progress> listener;
  private final long startNanos;
  private volatile Progress last = Progress.indeterminate("");

  /**
   * Creates a poller; the timeout starts now.
   *
   * @param timeout checked only between requests, so a request in flight may overrun it
   * @param listener called whenever the progress changes
   */
  public Poller(Ticker ticker, Duration timeout, Consumer<Progress> listener) {
    this.ticker = ticker;
    this.timeout = timeout;
    this.listener = listener;
    this.startNanos = ticker.nanoTime();
  }

  /**
   * Sends idempotent requests, and repeats them after transient failures for a limited time. It
   * waits as long as the server asks, and fails at once if that would exceed the limit.
   */
  public <T> T retry(Supplier<T> request) {
    long firstNanos = ticker.nanoTime();
    while (true) {
      try {
        return request.get();
      } catch (AdminException e) {
        var limit = e.kind() == Kind.THROTTLED ? MAX_THROTTLING : MAX_OUTAGE;
        var delay = e.retryAfter();
        if (!e.kind().isTransient()
            || hasPassed(firstNanos, limit.minus(delay))
            || hasPassed(startNanos, timeout.minus(delay))) {
          throw e;
        }
        report(new Progress(last.done(), last.total(), "Retrying: " + e.getMessage()));
        sleep(delay.compareTo(INTERVAL) > 0 ? delay : INTERVAL);
      }
    }
  }

  /** Waits until the next poll is due, or fails if the operation has timed out. */
  public void pause() {
    checkTimeout();
    sleep(INTERVAL);
  }

  private void sleep(Duration duration) {
    try {
      ticker.sleep(duration);
    } catch (InterruptedException e) {
      throw InterruptibleWait.cancel();
    }
  }

  /** Fails if the operation has timed out. */
  public void checkTimeout() {
    if (hasPassed(startNanos, timeout)) {
      throw new AdminException(
          Kind.OPERATION_TIMEOUT,
          "Not finished after %s s. %s".formatted(timeout.toSeconds(), last.summary()).strip());
    }
  }

  public synchronized void report(Progress progress) {
    if (!progress.equals(last)) {
      last = progress;
      listener.accept(progress);
    }
  }

  private boolean hasPassed(long sinceNanos, Duration duration) {
    return Duration.ofNanos(ticker.nanoTime() - sinceNanos).compareTo(duration) >= 0;
  }
}
