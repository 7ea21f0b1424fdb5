package io.sampo.fault.operator;

/** A broken promise, which ends a round. */
final class Violation extends AssertionError {
  private static final long serialVersionUID = 1;

  enum Kind {
    /** Acknowledged points or metadata are missing, although a disk with them has survived. */
    LOST,
    /** A command has taken the last reachable replica of a shard out of service. */
    UNAVAILABLE,
    /** Ready peers are not one cluster. */
    SPLIT,
    /** {@code sampo status} contradicts what the peers do. */
    FALSE_STATUS,
    /** A peer exited without advice, or with changed files. */
    BAD_REFUSAL,
    /** A procedure does not end, or following the advice does not make the cluster healthy. */
    STUCK
  }

  Violation(Kind kind, String text) {
    super(kind + ": " + text);
  }
}
