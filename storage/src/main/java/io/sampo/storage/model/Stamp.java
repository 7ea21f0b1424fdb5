package io.sampo.storage.model;

/**
 * The origin and time of an operation: the clock tag of the router that accepted it, and a hybrid
 * logical timestamp that orders operations across routers.
 *
 * @param peer the peer that assigned the stamp
 * @param clock number of the clock on that peer
 * @param tick sequence number on that clock, from 1; 0 for a replica-local operation
 * @param hlt epoch milliseconds in the high 48 bits and a counter in the low 16; the larger peer id
 *     wins ties
 */
public record Stamp(PeerId peer, int clock, long tick, long hlt) {
  /** A stamp earlier than every operation. */
  public static final Stamp BEGINNING = new Stamp(new PeerId(0), 0, 0, Long.MIN_VALUE);

  /** The pseudo-peer of move markers, which wins every tie against a real peer. */
  private static final PeerId MOVE_MARKER_PEER = new PeerId(Long.MAX_VALUE);

  /** Returns true if this stamp wins over {@code other}: by time, then by peer id. */
  public boolean isAfter(Stamp other) {
    return hlt != other.hlt ? hlt > other.hlt : peer.value() > other.peer.value();
  }

  /** Returns the later stamp, or the first if neither is later. */
  public static Stamp later(Stamp one, Stamp other) {
    return other.isAfter(one) ? other : one;
  }

  /** Returns true if the operation applies to one replica only and is not replicated. */
  public boolean isLocal() {
    return tick == 0;
  }

  /** Returns a stamp just after this one, which marks a point as moved to another shard. */
  public Stamp mark() {
    return new Stamp(MOVE_MARKER_PEER, 0, 0, hlt);
  }

  /** Returns true if this is a {@link #mark} rather than a client's write. */
  public boolean marksMove() {
    return peer.equals(MOVE_MARKER_PEER);
  }
}
