package io.sampo.cluster.wire;

import java.time.Duration;

/**
 * A series of attempts to connect to a member, none of which has reached it.
 *
 * @param address the address that has given the error
 * @param error the latest error that is worth keeping
 * @param count the number of such errors
 * @param sinceNanos when the first attempt began
 * @param nanos the time of the error
 */
public record ConnectFailure(
    PeerAddress address, ConnectError error, long count, long sinceNanos, long nanos) {

  /** After this long without an attempt, a failure says nothing about the present. */
  private static final Duration EXPIRY = Duration.ofSeconds(10);

  /** How long a specific error outranks the vague ones that accompany it. */
  private static final Duration PRECEDENCE = Duration.ofSeconds(5);

  boolean isRecent(long nowNanos) {
    return nowNanos - nanos < EXPIRY.toNanos();
  }

  /**
   * Returns this series followed by another. A reset can overtake a TLS alert, and a member's other
   * addresses are tried in turn, so neither replaces a specific error at once.
   */
  ConnectFailure then(ConnectFailure next) {
    if (!isRecent(next.sinceNanos)) {
      return next;
    }
    boolean isVague =
        next.error.kind() == ConnectError.Kind.CLOSED
            || (!next.error.kind().isSpecific() && !next.address.equals(address));
    return isVague && error.kind().isSpecific() && next.nanos - nanos < PRECEDENCE.toNanos()
        ? this
        : new ConnectFailure(next.address, next.error, count + 1, sinceNanos, next.nanos);
  }
}
