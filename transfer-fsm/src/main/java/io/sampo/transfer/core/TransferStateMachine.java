package io.sampo.transfer.core;

import io.sampo.transfer.model.StepResult;
import io.sampo.transfer.model.TransferDecision;
import io.sampo.transfer.model.TransferMethod;
import io.sampo.transfer.model.TransferStage;
import io.sampo.transfer.model.TransferState;
import java.time.Duration;
import java.util.List;

/// The state machine of all transfer methods. Only it retries; actors and ports do not.
///
/// | step result | condition | decision |
/// |---|---|---|
/// | `DONE` | another stage follows | run that stage |
/// | `DONE` | last stage | finish |
/// | `MORE` | | run the same stage, and reset the failure count |
/// | `FAILED` | attempts remain | retry the same stage |
/// | `FAILED` | no attempt remains | abort |
/// | `WAL_TRUNCATED` | `snapshot` replays the WAL, and copies remain | retry from `COPYING` |
/// | `WAL_TRUNCATED` | `wal_delta` | fall back to `snapshot` |
/// | `WAL_TRUNCATED` | otherwise | fall back to `stream_records` |
///
/// @param stages the stages that the transfer uses, in order
public record TransferStateMachine(TransferMethod method, List<TransferStage> stages) {
  /** Delay before a failed step is repeated. */
  public static final Duration RETRY_DELAY = Duration.ofSeconds(1);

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

  /**
   * How often a snapshot transfer may copy the files. It repeats that if the source truncates its
   * WAL before the target has replayed it, which is faster, because the target keeps unchanged
   * files.
   */
  private static final int MAX_FILE_COPIES = 4;

  public TransferStateMachine {
    stages = List.copyOf(stages);
    assert stages.equals(stages.stream().sorted().distinct().toList()) : "out of order: " + stages;
  }

  /** Returns the action that follows a step that ran in {@code state}. */
  public TransferDecision decide(TransferState state, StepResult result) {
    assert stages.contains(state.stage()) : method + " has no stage " + state.stage();
    assert state.failures() < maxAttempts(state.stage())
        : "a step has run without an attempt left: " + state;
    return switch (result) {
      case DONE ->
          state.stage() == stages.getLast()
              ? new TransferDecision.Finish()
              : run(stages.get(stages.indexOf(state.stage()) + 1), state);
      case MORE -> run(state.stage(), state);
      case FAILED -> onFailure(state);
      case WAL_TRUNCATED -> onWalTruncated(state);
    };
  }

  private static TransferDecision run(TransferStage stage, TransferState state) {
    return new TransferDecision.Run(new TransferState(stage, 0, state.truncations()));
  }

  private TransferDecision onFailure(TransferState state) {
    int failures = state.failures() + 1;
    return failures < maxAttempts(state.stage())
        ? new TransferDecision.Retry(
            new TransferState(state.stage(), failures, state.truncations()))
        : new TransferDecision.Abort();
  }

  private TransferDecision onWalTruncated(TransferState state) {
    int truncations = state.truncations() + 1;
    if (method == TransferMethod.SNAPSHOT
        && state.stage() == TransferStage.REPLAYING_WAL
        && truncations < MAX_FILE_COPIES) {
      return new TransferDecision.Retry(new TransferState(TransferStage.COPYING, 0, truncations));
    }
    return new TransferDecision.FallBack(
        method == TransferMethod.WAL_DELTA
            ? TransferMethod.SNAPSHOT
            : TransferMethod.STREAM_RECORDS);
  }

  /** Returns how many times in a row a step of {@code stage} may run without success. */
  private int maxAttempts(TransferStage stage) {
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
}
