package io.sampo.cluster.raft;

/** Carries Raft messages. It may lose, duplicate or reorder them, but never blocks or throws. */
public interface RaftTransport {
  /** Sends a message, or drops it and counts the drop. */
  void send(MemberId to, byte[] message);

  /** Returns true if a message from the member arrived recently. */
  boolean isReachable(MemberId member);

  /** Maximum size of an encoded message. */
  int MAX_MESSAGE_BYTES = 4 << 20;
}
