package io.sampo.cluster.wire;

/** Thrown if the peer port cannot be bound: it is in use, or the address is not local. */
public final class PeerBindException extends RuntimeException {
  private static final long serialVersionUID = 1;

  PeerBindException(String what, Throwable cause) {
    super(what, cause);
  }
}
