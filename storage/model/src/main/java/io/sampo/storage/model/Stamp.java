package io.sampo.storage.model;

/**
 * The origin and time of a write: a clock tag from the peer that accepted it, and a hybrid logical
 * timestamp that orders writes across peers.
 *
 * @param peer the peer that assigned the stamp
 * @param clock id of the logical clock on that peer
 * @param tick sequence number on that clock, from 1; 0 for a replica-local operation
 * @param hlt epoch milliseconds in the high 48 bits and a counter in the low 16; the larger peer id
 *     wins ties
 */
public record Stamp(PeerId peer, int clock, long tick, long hlt) {
  /** The width of the logical counter in {@link #hlt}. */
  public static final int COUNTER_BITS = 16;

  /** A timestamp earlier than that of any write. */
  public static final Stamp BEGINNING = new Stamp(new PeerId(0), 0, 0, Long.MIN_VALUE);

  /**
   * The reserved peer id of timestamps that mark a point as moved to another shard. It is the
   * largest id, so such a timestamp wins over any other with the same time.
   */
  private static final PeerId MOVE_MARKER_PEER = new PeerId(Long.MAX_VALUE);

  /** Returns true if this write timestamp is later than {@code other}; peer ids break ties. */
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

  /**
   * Returns the timestamp for deleting a point that has moved to another shard. It has the same
   * time as this one, and a reserved peer id that wins the tie.
   */
  public Stamp mark() {
    return new Stamp(MOVE_MARKER_PEER, 0, 0, hlt);
  }

  /**
   * Returns a timestamp that is later than this one, and earlier than that of any write by a
   * replica that has seen this one. It has the next time, and the peer id 0, which loses every tie.
   */
  public Stamp successor() {
    return new Stamp(new PeerId(0), 0, 0, hlt + 1);
  }

  /** Returns true if this timestamp marks a point as moved to another shard, not a client write. */
  public boolean marksMove() {
    return peer.equals(MOVE_MARKER_PEER);
  }

  /** Returns true if this timestamp is the {@link #successor} of another, as an expiry's is. */
  public boolean marksExpiry() {
    return peer.value() == 0 && isLocal() && hlt != BEGINNING.hlt;
  }
}
