package io.sampo.node.pod;

import java.io.IOException;
import java.util.Set;

/** A StatefulSet of three pods that a test can change. */
final class FakeStatefulSet implements StatefulSet {
  Set<Integer> desired = Set.of(0, 1, 2);
  Set<Integer> claimed = Set.of();
  boolean accessible = true;

  /** The number of reads that fail before the API is reachable again. */
  int outage;

  @Override
  public Set<Integer> desiredOrdinals() throws IOException {
    if (!accessible) {
      throw new InaccessibleException("HTTP 403");
    }
    if (outage > 0) {
      outage--;
      throw new IOException("HTTP 503");
    }
    return desired;
  }

  @Override
  public Set<Integer> claimedOrdinals() {
    return claimed;
  }
}
