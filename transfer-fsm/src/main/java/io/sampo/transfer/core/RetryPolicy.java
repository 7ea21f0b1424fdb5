package io.sampo.transfer.core;

import io.sampo.transfer.model.TransferMethod;
import io.sampo.transfer.model.TransferStage;
import java.time.Duration;

/**
 * The retry policy of all transfers: a failed step is repeated after {@link #DELAY} until it has
 * used its attempts. Only {@link TransferStateMachine} retries; actors and ports do not.
 */
public final class RetryPolicy {
  /** Delay before a failed step is repeated. */
  public static final Duration DELAY = Duration.ofSeconds(1);

  /**
   * Maximum attempts per transfer step. The limit is low, so that a Dead replica soon tries to
   * recover from another source.
   */
  private static final int MAX_ATTEMPTS = 4;

  /**
   * Maximum attempts per step of a snapshot transfer. The retries outlast a peer restart, so that
   * the files already copied are not lost.
   */
  private static final int MAX_ATTEMPTS_WITH_FILES = 30;

  private RetryPolicy() {}

  /** Returns how many times in a row a step of {@code stage} may run without success. */
  static int maxAttempts(TransferMethod method, TransferStage stage) {
    return switch (method) {
      case STREAM_RECORDS, WAL_DELTA -> MAX_ATTEMPTS;
      case SNAPSHOT ->
          stage == TransferStage.COPYING || stage == TransferStage.REPLAYING_WAL
              ? MAX_ATTEMPTS_WITH_FILES
              : MAX_ATTEMPTS;
      // Do not retry, because client writes may be blocked. After the failure, the resharding
      // unblocks them and repeats its own stage.
      case RESHARDING_STREAM_RECORDS -> 1;
    };
  }

  /**
   * Returns the maximum number of times that a snapshot transfer copies the files. The copy is
   * repeated if the source truncates its WAL before the target has replayed it. Repeated copies are
   * faster, because the target keeps unchanged files.
   */
  static int maxFileCopies() {
    return MAX_ATTEMPTS;
  }
}
