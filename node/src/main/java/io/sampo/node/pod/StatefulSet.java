package io.sampo.node.pod;

import java.io.IOException;
import java.util.Set;

/**
 * Reads the Kubernetes StatefulSet that this pod belongs to. Each call blocks while it fetches the
 * current state.
 */
public interface StatefulSet {
  /** Returns the ordinals of the pods that should run; none if the set is being deleted. */
  Set<Integer> desiredOrdinals() throws IOException, InterruptedException;

  /** Returns the pod ordinals that have a PersistentVolumeClaim, even if the pod is not running. */
  Set<Integer> claimedOrdinals() throws IOException, InterruptedException;

  /**
   * Thrown when the StatefulSet cannot be read and a retry would not help, for example after the
   * deployment was uninstalled.
   */
  final class InaccessibleException extends IOException {
    private static final long serialVersionUID = 1;

    InaccessibleException(String message) {
      super(message);
    }
  }
}
