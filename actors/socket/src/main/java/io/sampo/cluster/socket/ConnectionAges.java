package io.sampo.cluster.socket;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Gives each connection of a port the age at which its client is asked to reconnect. The ages are
 * spread over the last quarter of the maximum, so that clients that connected together do not keep
 * reconnecting together. Thread-safe.
 */
public final class ConnectionAges {
  public static final ConnectionAges UNLIMITED = new ConnectionAges(Duration.ZERO);

  /** Multiples of this number, modulo 1, are evenly spread however many there are. */
  private static final double GOLDEN_RATIO = 0.618_033_988_749_895;

  private static final double JITTER = 0.25;

  private final Duration max;
  private final AtomicLong connections = new AtomicLong();

  /** A {@code max} of zero means that connections have no maximum age. */
  public ConnectionAges(Duration max) {
    this.max = max;
  }

  public Optional<Duration> next() {
    double jitter = JITTER * (connections.getAndIncrement() * GOLDEN_RATIO % 1);
    return max.isZero()
        ? Optional.empty()
        : Optional.of(max.minusNanos((long) (jitter * max.toNanos())));
  }
}
