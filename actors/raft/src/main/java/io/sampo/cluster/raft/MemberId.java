package io.sampo.cluster.raft;

import io.sampo.storage.model.PeerId;

/**
 * Identifies a peer in the Raft group, from one join to its removal. A peer that lost its log
 * rejoins as a new member, because one that forgot its votes could vote twice in a term. Its
 * <em>join number</em> counts the peer's earlier joins.
 *
 * @param value the peer id in the low 53 bits and the join number in the high bits
 */
public record MemberId(long value) implements Comparable<MemberId> {
  private static final int PEER_BITS = 53;
  private static final long PEER_MASK = (1L << PEER_BITS) - 1;

  /** The highest join number. */
  public static final int MAX_JOIN_NUMBER = (1 << (Long.SIZE - 1 - PEER_BITS)) - 1;

  public MemberId {
    if (value <= 0 || (value & PEER_MASK) == 0) {
      throw new IllegalArgumentException("no member has the number " + value);
    }
  }

  /** Returns the id for a peer and a join number from 0 to {@link #MAX_JOIN_NUMBER}. */
  public static MemberId of(PeerId peer, int joinNumber) {
    if (peer.value() <= 0
        || peer.value() > PEER_MASK
        || joinNumber < 0
        || joinNumber > MAX_JOIN_NUMBER) {
      throw new IllegalArgumentException(
          "peer " + peer + " cannot have the join number " + joinNumber);
    }
    return new MemberId((long) joinNumber << PEER_BITS | peer.value());
  }

  public PeerId peer() {
    return new PeerId(value & PEER_MASK);
  }

  public int joinNumber() {
    return (int) (value >>> PEER_BITS);
  }

  @Override
  public int compareTo(MemberId other) {
    return Long.compare(value, other.value);
  }

  @Override
  public String toString() {
    return joinNumber() == 0 ? peer().toString() : peer() + "#" + joinNumber();
  }
}
