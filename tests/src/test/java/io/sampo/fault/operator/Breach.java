package io.sampo.fault.operator;

import com.google.errorprone.annotations.FormatMethod;
import io.sampo.harness.Patience;
import io.sampo.harness.Violation;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The promises that an operator round checks. Breaking one is a {@link Violation}, which ends it.
 */
enum Breach {
  /** Acknowledged points or metadata are missing, although a disk with them has survived. */
  LOST,
  /** Requests fail, although a reachable replica could serve them. */
  UNAVAILABLE,
  /** Ready peers are not one cluster, or have different metadata. */
  SPLIT,
  /** {@code sampo status} contradicts what the peers do. */
  FALSE_STATUS,
  /** A peer exited without advice, or with changed files. */
  BAD_REFUSAL,
  /** A peer is ready although it is stalled or rejected. */
  FALSE_READINESS,
  /** A peer is unready or a replica Dead, although no healthier one could take its place. */
  CASCADE,
  /** A full disk is reported with another status than 507. */
  BAD_ERROR,
  /** A shard key has left its placement, although a listed peer could hold it. */
  MISPLACED,
  /** A volume keeps payloads that were deleted. */
  NOT_ERASED,
  /** A procedure does not end, or following the advice does not make the cluster healthy. */
  STUCK;

  /** Fails unless a condition holds now. */
  @FormatMethod
  void unless(boolean holds, String format, Object... details) {
    Violation.require(holds, this, format, details);
  }

  /** Fails unless a condition comes to hold while an operator would wait. */
  void unlessEventually(String otherwise, BooleanSupplier condition) {
    Patience.LONG.require(this, otherwise, condition);
  }

  /** Fails with a complaint that lasts for longer than an operator would wait. */
  void ifLasting(Supplier<Optional<String>> complaint) {
    Patience.LONG.requireNo(this, complaint);
  }
}
