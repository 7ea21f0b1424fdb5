package io.sampo.transfer.core;

import static io.sampo.transfer.model.StepResult.DONE;
import static io.sampo.transfer.model.StepResult.FAILED;
import static io.sampo.transfer.model.StepResult.MORE;
import static io.sampo.transfer.model.StepResult.WAL_TRUNCATED;
import static io.sampo.transfer.model.TransferMethod.SNAPSHOT;
import static io.sampo.transfer.model.TransferMethod.STREAM_RECORDS;
import static io.sampo.transfer.model.TransferStage.CATCHING_UP;
import static io.sampo.transfer.model.TransferStage.COPYING;
import static io.sampo.transfer.model.TransferStage.FINISHING;
import static io.sampo.transfer.model.TransferStage.REPLAYING_WAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.transfer.model.StepResult;
import io.sampo.transfer.model.TransferDecision;
import io.sampo.transfer.model.TransferDecision.Abort;
import io.sampo.transfer.model.TransferDecision.FallBack;
import io.sampo.transfer.model.TransferDecision.Finish;
import io.sampo.transfer.model.TransferDecision.Retry;
import io.sampo.transfer.model.TransferDecision.Run;
import io.sampo.transfer.model.TransferMethod;
import io.sampo.transfer.model.TransferStage;
import io.sampo.transfer.model.TransferState;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransferStateMachineTest {
  private static TransferDecision decide(
      TransferMethod method,
      TransferStage stage,
      int failures,
      int truncations,
      StepResult result) {
    return new TransferStateMachine(method, List.of(TransferStage.values()))
        .decide(new TransferState(stage, failures, truncations), result);
  }

  @Test
  void aCompleteStageLeadsToTheNextStageOfTheMethod() {
    var machine = new TransferStateMachine(STREAM_RECORDS, List.of(COPYING, CATCHING_UP));
    assertThat(machine.decide(new TransferState(COPYING, 2, 1), DONE))
        .isEqualTo(new Run(new TransferState(CATCHING_UP, 0, 1)));
  }

  @Test
  void theLastStageFinishesTheTransfer() {
    assertThat(decide(SNAPSHOT, FINISHING, 0, 0, DONE)).isEqualTo(new Finish());
  }

  @Test
  void progressResetsFailuresButNotTruncations() {
    assertThat(decide(SNAPSHOT, COPYING, 9, 2, MORE))
        .isEqualTo(new Run(new TransferState(COPYING, 0, 2)));
  }

  @ParameterizedTest
  @CsvSource({
    "WAL_DELTA,REPLAYING_WAL,4",
    "STREAM_RECORDS,COPYING,4",
    "SNAPSHOT,PREPARING,4",
    "SNAPSHOT,COPYING,30",
    "SNAPSHOT,REPLAYING_WAL,30",
    "SNAPSHOT,CATCHING_UP,4"
  })
  void aFailedStepIsRetriedUntilItsAttemptsAreUsed(
      TransferMethod method, TransferStage stage, int attempts) {
    assertThat(decide(method, stage, attempts - 2, 0, FAILED))
        .isEqualTo(new Retry(new TransferState(stage, attempts - 1, 0)));
    assertThat(decide(method, stage, attempts - 1, 0, FAILED)).isEqualTo(new Abort());
  }

  @Test
  void aSnapshotCopiesFilesAgainAfterAWalTruncation() {
    assertThat(decide(SNAPSHOT, REPLAYING_WAL, 1, 2, WAL_TRUNCATED))
        .isEqualTo(new Retry(new TransferState(COPYING, 0, 3)));
  }

  @ParameterizedTest
  @CsvSource({
    "WAL_DELTA,REPLAYING_WAL,0,SNAPSHOT",
    "WAL_DELTA,CATCHING_UP,0,SNAPSHOT",
    "SNAPSHOT,REPLAYING_WAL,3,STREAM_RECORDS",
    "SNAPSHOT,CATCHING_UP,0,STREAM_RECORDS",
    "STREAM_RECORDS,CATCHING_UP,0,STREAM_RECORDS"
  })
  void otherWalTruncationsFallBack(
      TransferMethod method, TransferStage stage, int truncations, TransferMethod fallback) {
    assertThat(decide(method, stage, 0, truncations, WAL_TRUNCATED))
        .isEqualTo(new FallBack(fallback));
  }
}
