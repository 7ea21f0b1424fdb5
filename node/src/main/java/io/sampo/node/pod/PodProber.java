package io.sampo.node.pod;

import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/**
 * Probes the other pods of the StatefulSet, so that a starting pod can decide whether to join a
 * cluster or create one. Methods block.
 */
public interface PodProber {
  /** Returns the host of a pod that serves clients, and therefore belongs to a cluster. */
  Optional<String> findMember();

  /** Returns the names of the pods that report having no data on their volume. */
  Set<String> findEmptyPods();

  /**
   * Starts telling other pods that this pod has no data on its volume. Closing the result stops the
   * announcement.
   */
  Closeable announceEmpty() throws IOException;
}
