package io.sampo.cluster.peer;

/** Signals that this peer cannot join the cluster, which terminates the process. */
public final class ClusterJoinException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public ClusterJoinException(String reason) {
    super(reason);
  }
}
