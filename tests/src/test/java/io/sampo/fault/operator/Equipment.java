package io.sampo.fault.operator;

import io.sampo.peers.Links;

/** What the machines of a round have only if one of its steps needs it. */
public enum Equipment {
  /** A file system each. It needs root, and such a volume cannot be wiped or swapped. */
  DISKS,
  /** A wall clock each. It needs libfaketime. */
  CLOCKS,
  /** {@link Links} that can be cut, in place of direct connections. */
  LINKS,
  TLS,
  API_KEY,
  /** A {@code grace_s} of {@link Deployment#GRACE}. */
  SHORT_GRACE,
  /** The default silence limit, in place of one that allows for a busy machine. */
  DEFAULT_TIMEOUTS,
  /** A delay of {@link Calm#SYNC_DELAY} in every fsync. It needs a C compiler. */
  SLOW_SYNC
}
