package io.sampo.cluster.control.formation;

import io.sampo.shard.model.PeerHealth.Contact;
import io.sampo.shard.model.Reach;
import java.time.Duration;

/// Decides when a peer without a majority serves no reads, once per heartbeat. Does no IO. Not
/// thread-safe.
///
/// A peer is *confirmed* if it hears a majority and has its metadata, or may act alone.
///
/// | from | to | when |
/// |---|---|---|
/// | | `EARLY` | It starts. |
/// | `EARLY`, `CUT_OFF` | `HEARD` | It is confirmed, and so knows which of its replicas are Dead. |
/// | `HEARD` | `CUT_OFF` | It is in a minority, and has heard no majority for five seconds. |
public final class ContactCheck {
  /** With the next heartbeat, this keeps the documented bound of six seconds on a stale read. */
  private static final Duration LIMIT = Duration.ofSeconds(5);

  private final long graceNanos;
  private Contact contact = Contact.EARLY;
  private long confirmedNanos;

  /** A voter counts as reached for {@code failureTimeout} after its last heartbeat. */
  public ContactCheck(Duration failureTimeout) {
    graceNanos = LIMIT.minus(failureTimeout).toNanos();
  }

  /**
   * Returns this peer's own contact.
   *
   * @param isCurrent whether it has the metadata of a majority, by heartbeats since its last pause
   */
  public Contact next(Reach reach, boolean isCurrent, long nowNanos) {
    if (reach.actsAlone() || (reach == Reach.MAJORITY && isCurrent)) {
      contact = Contact.HEARD;
      confirmedNanos = nowNanos;
    } else if (reach == Reach.MINORITY
        && contact == Contact.HEARD
        && nowNanos - confirmedNanos >= graceNanos) {
      contact = Contact.CUT_OFF;
    }
    return contact;
  }
}
