package io.sampo.cluster.backup.archive;

import io.sampo.storage.model.PeerId;
import java.util.List;
import java.util.UUID;

/** Chains for tests. */
final class ChainFixtures {
  private ChainFixtures() {}

  /** Returns an open chain as release 0.3.0 has it. */
  static Chain withoutSession(
      UUID collection,
      UUID id,
      String name,
      PeerId peer,
      long retainSec,
      long startedMillis,
      List<Chain.Base> bases) {
    return new Chain(
        Chain.FORMAT,
        collection,
        id,
        name,
        peer,
        retainSec,
        startedMillis,
        0,
        bases,
        null,
        null,
        0,
        null,
        null);
  }
}
