package io.sampo.cluster.wire;

/**
 * Says that connections to a member reach another process.
 *
 * @param address the address that was tried
 * @param reason names who answered there
 * @param count the number of such connections in a row
 * @param nanos the time of the last one
 */
public record PeerMismatch(PeerAddress address, String reason, long count, long nanos) {}
