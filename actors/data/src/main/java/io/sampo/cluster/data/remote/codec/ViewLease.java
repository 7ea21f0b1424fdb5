package io.sampo.cluster.data.remote.codec;

/**
 * Names the view that a replica keeps for the steps of one read from another peer.
 *
 * @param holder identifies the run of the peer that reads
 * @param number grows with each lease of the holder
 * @param isGranted true if the replica has responded under this lease before, so that it must not
 *     take a new view
 */
public record ViewLease(long holder, long number, boolean isGranted) {}
