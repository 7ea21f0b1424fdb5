package io.sampo.cluster.raft;

import io.sampo.storage.model.PeerId;

/**
 * Identifies one incarnation of a peer in the Raft group. A peer that lost its log rejoins as a new
 * incarnation, because a member that forgot its votes could vote twice in a term.
 *
 * @param value the peer id in the low 53 bits and the incarnation number in the high bits
 */
public record MemberId(long value) implements Comparable<MemberId> {
  private static final int PEER_BITS = 53;
  private static final long PEER_MASK = (1L << PEER_BITS) - 1;

  /** The highest incarnation number. */
  public static final int MAX_INCARNATION = (1 << (Long.SIZE - 1 - PEER_BITS)) - 1;

  public MemberId {
    if (value <= 0 || (value & PEER_MASK) == 0) {
      throw new IllegalArgumentException("no member has the number " + value);
    }
  }

  /** Returns the id for a peer and an incarnation number from 0 to {@link #MAX_INCARNATION}. */
  public static MemberId of(PeerId peer, int incarnation) {
    if (peer.value() <= 0
        || peer.value() > PEER_MASK
        || incarnation < 0
        || incarnation > MAX_INCARNATION) {
      throw new IllegalArgumentException("peer " + peer + " cannot have a life " + incarnation);
    }
    return new MemberId((long) incarnation << PEER_BITS | peer.value());
  }

  public PeerId peer() {
    return new PeerId(value & PEER_MASK);
  }

  public int incarnation() {
    return (int) (value >>> PEER_BITS);
  }

  @Override
  public int compareTo(MemberId other) {
    return Long.compare(value, other.value);
  }

  @Override
  public String toString() {
    return incarnation() == 0 ? peer().toString() : peer() + "#" + incarnation();
  }
}
