package io.sampo.cluster.control.start;

import java.util.Optional;

/**
 * How an operator has started a peer.
 *
 * @param uri its address for other peers, without a trailing slash; empty if it is standalone
 * @param bootstrap the URI of a peer to join
 * @param reinit true to give up the Raft log, and join the bootstrap peer or go on alone
 * @param discardsMetadata true if it may give up metadata for older ones
 */
public record StartFlags(
    Optional<String> uri, Optional<String> bootstrap, boolean reinit, boolean discardsMetadata) {
  public static final StartFlags STANDALONE =
      new StartFlags(Optional.empty(), Optional.empty(), false, false);

  /** Returns the flags of a peer that is started with at most {@code --bootstrap}. */
  public static StartFlags of(String uri, Optional<String> bootstrap) {
    return new StartFlags(Optional.of(uri), bootstrap, false, false);
  }
}
