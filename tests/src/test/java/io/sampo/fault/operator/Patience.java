package io.sampo.fault.operator;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** How long a round polls. The pauses grow, because some conditions start a JVM. */
enum Patience {
  /** For a response that is normally immediate. No verdict depends on it. */
  BRIEF(Duration.ofMillis(300), false),
  /** For what may rightly never happen, so that no verdict depends on it. */
  SHORT(Duration.ofSeconds(20), true),
  /** For what must happen. Only a hang reaches it, even on a busy machine. */
  LONG(Duration.ofMinutes(3), true),
  /** Like {@link #LONG}, with pauses that stay short, for a moment that passes quickly. */
  ALERT(Duration.ofMinutes(3), false);

  private static final long MIN_PAUSE_NANOS = Duration.ofMillis(100).toNanos();

  /** Each pause is this fraction of the time waited so far. */
  private static final int PAUSE_DIVISOR = 8;

  private final Duration limit;
  private final boolean slowsDown;

  Patience(Duration limit, boolean slowsDown) {
    this.limit = limit;
    this.slowsDown = slowsDown;
  }

  /** Polls until the condition holds, and returns false if it did not in time. */
  boolean allows(BooleanSupplier condition) {
    return outlast(() -> Optional.of("").filter(_ -> !condition.getAsBoolean())).isEmpty();
  }

  void require(Violation.Kind kind, String otherwise, BooleanSupplier condition) {
    requireNo(kind, () -> Optional.of(otherwise).filter(_ -> !condition.getAsBoolean()));
  }

  /** Polls until there is no complaint, and fails with the last one if that takes too long. */
  void requireNo(Violation.Kind kind, Supplier<Optional<String>> complaint) {
    outlast(complaint)
        .ifPresent(text -> {
          throw new Violation(kind, "after %d s, %s".formatted(limit.toSeconds(), text));
        });
  }

  private Optional<String> outlast(Supplier<Optional<String>> complaint) {
    long from = System.nanoTime();
    while (true) {
      var found = complaint.get();
      long waited = System.nanoTime() - from;
      if (found.isEmpty() || waited > limit.toNanos()) {
        return found;
      }
      pause(Duration.ofNanos(Math.max(MIN_PAUSE_NANOS, slowsDown ? waited / PAUSE_DIVISOR : 0)));
    }
  }

  static void pause(Duration length) {
    try {
      Thread.sleep(length);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
