package io.sampo.node.pod;

import java.io.IOException;
import java.util.Set;

/** The StatefulSet of this pod. Each call reads its current state, and blocks. */
public interface StatefulSet {
  /** Returns the ordinals of the pods that should run; none if the set is being deleted. */
  Set<Integer> desiredOrdinals() throws IOException, InterruptedException;

  /** Returns the ordinals that have a volume claim, whether or not their pods run. */
  Set<Integer> claimedOrdinals() throws IOException, InterruptedException;

  /** The StatefulSet cannot be read, and a retry will not help, as after an uninstall. */
  final class InaccessibleException extends IOException {
    private static final long serialVersionUID = 1;

    InaccessibleException(String message) {
      super(message);
    }
  }
}
