package io.sampo.node.pod;

import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/** What a starting pod can learn from the other pods. Methods block. */
public interface PodProber {
  /** Returns the host of a pod that serves clients, and therefore belongs to a cluster. */
  Optional<String> findMember();

  /** Returns the names of the pods that currently announce an empty volume. */
  Set<String> findEmptyPods();

  /** Announces that this pod's volume is empty, until the result is closed. */
  Closeable announceEmpty() throws IOException;
}
