package io.sampo.cluster.data.strict;

import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/**
 * A rate limiter that starts full and refills evenly over one minute. Thread-safe.
 *
 * @see <a href="https://en.wikipedia.org/wiki/Token_bucket">Token bucket</a>
 */
final class TokenBucket {
  private static final double NANOS_PER_MINUTE = 60e9;

  private final String kind;
  private final long perMinute;
  private double tokens;
  private long filledAt;

  /** Creates a full bucket; {@code kind} names the request type in error messages. */
  TokenBucket(String kind, long perMinute, long now) {
    this.kind = kind;
    this.perMinute = perMinute;
    this.tokens = perMinute;
    this.filledAt = now;
  }

  long perMinute() {
    return perMinute;
  }

  /** Takes {@code cost} tokens, or takes none and returns the rate limit error. */
  synchronized Optional<Rejection> take(long cost, long now) {
    if (cost > perMinute) {
      return rejected(
          ", request larger than rate limiter capacity, please try to split your request",
          Duration.ofMinutes(1));
    }
    long passed = Math.max(0, now - filledAt); // another thread may have passed a later timestamp
    tokens = Math.min((double) perMinute, tokens + (double) passed * perMinute / NANOS_PER_MINUTE);
    filledAt += passed;
    if (tokens >= cost) {
      tokens -= cost;
      return Optional.empty();
    }
    var wait = Duration.ofNanos((long) Math.ceil((cost - tokens) * NANOS_PER_MINUTE / perMinute));
    return rejected(
        String.format(
            Locale.ROOT,
            ": Operation requires %d tokens but only %.1f were available. Retry after %ds",
            cost,
            tokens,
            wait.plusSeconds(1).minusNanos(1).toSeconds()),
        wait);
  }

  private Optional<Rejection> rejected(String reason, Duration wait) {
    return Optional.of(new Rejection.RateLimited(kind + " rate limit exceeded" + reason, wait));
  }
}
