package io.sampo.harness;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * How long a test polls. The pauses grow, because many threads may poll, and some polls start a
 * JVM.
 */
public record Patience(Duration limit, Duration maxPause) {
  private static final Duration MIN_PAUSE = Duration.ofMillis(50);

  /** Each pause is this fraction of the time waited so far. */
  private static final int PAUSE_DIVISOR = 4;

  /** For a response that is normally immediate. No verdict depends on it. */
  public static final Patience BRIEF = alert(Duration.ofMillis(300));

  /** For what may rightly never happen, so that no verdict depends on it. */
  public static final Patience SHORT = new Patience(Duration.ofSeconds(20), Duration.ofSeconds(2));

  /** For what an operator waits for. Only a hang reaches it, even on a busy machine. */
  public static final Patience LONG = new Patience(Duration.ofMinutes(3), Duration.ofSeconds(5));

  /** Like {@link #LONG}, for a moment that passes quickly. */
  public static final Patience ALERT = alert(LONG.limit);

  /** Returns a patience whose pauses stay short. */
  public static Patience alert(Duration limit) {
    return new Patience(limit, MIN_PAUSE.multipliedBy(2));
  }

  /** Polls until a value is the awaited one or the time is over, and returns the last value. */
  public <T> T poll(Supplier<T> poll, Predicate<T> isAwaited) {
    long from = System.nanoTime();
    while (true) {
      boolean isLast = Waits.since(from).compareTo(limit) > 0;
      var value = poll.get();
      if (isAwaited.test(value) || isLast) {
        return value;
      }
      long nanos = (System.nanoTime() - from) / PAUSE_DIVISOR;
      Waits.pause(Duration.ofNanos(Math.clamp(nanos, MIN_PAUSE.toNanos(), maxPause.toNanos())));
    }
  }

  /** Polls until the condition holds, and returns false if it did not in time. */
  public boolean allows(BooleanSupplier condition) {
    return poll(condition::getAsBoolean, holds -> holds);
  }

  public void require(Object kind, String otherwise, BooleanSupplier condition) {
    requireNo(kind, () -> Waits.unless(condition.getAsBoolean(), otherwise));
  }

  /** Polls until there is no complaint, and fails with the last one if that takes too long. */
  public void requireNo(Object kind, Supplier<Optional<String>> complaint) {
    var last = poll(complaint, Optional::isEmpty);
    if (last.isPresent()) {
      throw new Violation(kind, "after %d s, %s".formatted(limit.toSeconds(), last.get()));
    }
  }
}
