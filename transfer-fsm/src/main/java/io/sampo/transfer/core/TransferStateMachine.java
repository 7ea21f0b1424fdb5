package io.sampo.transfer.core;

import io.sampo.transfer.model.StepResult;
import io.sampo.transfer.model.TransferDecision;
import io.sampo.transfer.model.TransferMethod;
import io.sampo.transfer.model.TransferStage;
import io.sampo.transfer.model.TransferState;
import java.util.List;

/// The state machine of all transfer methods. The limits are in {@link RetryPolicy}.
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
  public TransferStateMachine {
    stages = List.copyOf(stages);
    assert stages.equals(stages.stream().sorted().distinct().toList()) : "out of order: " + stages;
  }

  /** Returns the action that follows a step that ran in {@code state}. */
  public TransferDecision decide(TransferState state, StepResult result) {
    assert stages.contains(state.stage()) : method + " has no stage " + state.stage();
    assert state.failures() < RetryPolicy.maxAttempts(method, state.stage())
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
    return failures < RetryPolicy.maxAttempts(method, state.stage())
        ? new TransferDecision.Retry(
            new TransferState(state.stage(), failures, state.truncations()))
        : new TransferDecision.Abort();
  }

  private TransferDecision onWalTruncated(TransferState state) {
    int truncations = state.truncations() + 1;
    if (method == TransferMethod.SNAPSHOT
        && state.stage() == TransferStage.REPLAYING_WAL
        && truncations < RetryPolicy.maxFileCopies()) {
      return new TransferDecision.Retry(new TransferState(TransferStage.COPYING, 0, truncations));
    }
    return new TransferDecision.FallBack(
        method == TransferMethod.WAL_DELTA
            ? TransferMethod.SNAPSHOT
            : TransferMethod.STREAM_RECORDS);
  }
}
