package io.sampo.transfer.core;

import io.sampo.transfer.model.TransferMethod;
import io.sampo.transfer.model.TransferStage;
import java.time.Duration;

/**
 * The retry policy of all transfers: a failed step is repeated after {@link #DELAY} until it has
 * used its attempts. Only {@link TransferMachine} retries; actors and ports do not.
 */
public final class RetryPolicy {
  /** Delay before a failed step is repeated. */
  public static final Duration DELAY = Duration.ofSeconds(1);

  /** Attempts per transfer step; few, so that a Dead replica soon tries another source. */
  private static final int MAX_ATTEMPTS = 4;

  /** Attempts per snapshot step; enough to outlast a peer restart and keep the copied files. */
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
      // Client writes may be blocked. The resharding unblocks them, then repeats its own stage.
      case RESHARDING_STREAM_RECORDS -> 1;
    };
  }

  /**
   * Returns how often a snapshot transfer may copy the files because the source truncated its WAL
   * meanwhile. Each copy is faster, because the target keeps unchanged files.
   */
  static int maxFileCopies() {
    return MAX_ATTEMPTS;
  }
}
