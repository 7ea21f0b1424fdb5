package io.sampo.runtime;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Logs warnings about refused connections at a bounded rate, because a refused peer or client may
 * reconnect many times a second. Thread-safe.
 */
public final class WarningLimiter {
  private static final Duration DEFAULT_PERIOD = Duration.ofSeconds(30);

  private static final int MAX_WARNINGS_PER_PERIOD = 32;

  private final Logger log;
  private final LongSupplier nanoTime;
  private final Duration period;
  private final Set<String> warnings = new HashSet<>();
  private long sinceNanos;

  public WarningLimiter(Logger log, LongSupplier nanoTime) {
    this(log, nanoTime, DEFAULT_PERIOD);
  }

  /** Creates a limiter that logs identical warnings once per {@code period}. */
  public WarningLimiter(Logger log, LongSupplier nanoTime, Duration period) {
    this.period = period;
    this.log = log;
    this.nanoTime = nanoTime;
    this.sinceNanos = nanoTime.getAsLong();
  }

  public synchronized void warn(String message) {
    long now = nanoTime.getAsLong();
    if (now - sinceNanos > period.toNanos()) {
      warnings.clear();
      sinceNanos = now;
    }
    if (warnings.size() < MAX_WARNINGS_PER_PERIOD && warnings.add(message)) {
      log.warn("{}", message);
    }
  }
}
