package io.sampo.shard.model;

/** How many of the voters a peer reaches, which decides the writes that it may acknowledge. */
public enum Reach {
  /** A majority can act. A write needs every replica that the majority has not marked Dead. */
  MAJORITY,
  /**
   * Exactly half, so no majority can act against this peer. It acknowledges writes on the replicas
   * that it reaches. The other half may do the same, so neither takes a compare-and-set.
   */
  HALF,
  /**
   * Like {@link #HALF}, and it takes a compare-and-set too. Either the other of two voters has
   * stopped in order, or the operator has set {@code cluster.serve_in_minority}.
   */
  UNOPPOSED,
  /** Fewer than half. The peer takes no write. */
  MINORITY;

  /** Returns true if a write may be acknowledged although an in-sync replica lacks it. */
  public boolean actsAlone() {
    return this == HALF || this == UNOPPOSED;
  }
}
