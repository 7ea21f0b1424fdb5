package io.sampo.cluster.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RunArbiterTest {
  private static final UUID FIRST = new UUID(0, 1);
  private static final UUID SECOND = new UUID(0, 2);

  private final RunArbiter arbiter = new RunArbiter(Duration.ofMillis(1500));

  @BeforeEach
  void acceptTheFirstRun() {
    assertThat(arbiter.judge(FIRST, false, 0, 0)).isEqualTo(Verdict.ACCEPTED);
  }

  /** Judges a run while the holder has an open connection. */
  private Verdict judge(UUID run, long heardMillis, long nowMillis) {
    return arbiter.judge(run, true, heardMillis * 1_000_000, nowMillis * 1_000_000);
  }

  @Test
  void aRestartIsAcceptedAtOnceWhenTheConnectionsHaveClosed() {
    assertThat(arbiter.judge(SECOND, false, 0, 0)).isEqualTo(Verdict.ACCEPTED);
  }

  @Test
  void aSilentHolderIsReplacedAfterTheLimitAndStaysSo() {
    assertThat(judge(SECOND, 0, 100)).isEqualTo(Verdict.CONTESTED);
    assertThat(judge(SECOND, 0, 1499)).isEqualTo(Verdict.CONTESTED);
    assertThat(judge(SECOND, 0, 1500)).isEqualTo(Verdict.ACCEPTED);

    assertThat(judge(FIRST, 1500, 1600)).isEqualTo(Verdict.REPLACED);
    assertThat(arbiter.judge(FIRST, false, 0, Long.MAX_VALUE)).isEqualTo(Verdict.REPLACED);
  }

  @Test
  void aHolderThatNobodyHasPingedGetsTimeToAnswer() {
    assertThat(judge(SECOND, 0, 60_000)).isEqualTo(Verdict.CONTESTED);
    assertThat(judge(SECOND, 60_010, 60_700)).isEqualTo(Verdict.CONTESTED);
  }

  @Test
  void onlyAHolderThatKeepsAnsweringMakesTheContenderADuplicate() {
    assertThat(judge(SECOND, 0, 100)).isEqualTo(Verdict.CONTESTED);
    assertThat(judge(SECOND, 1599, 1700)).isEqualTo(Verdict.CONTESTED);
    assertThat(judge(SECOND, 1600, 1800)).isEqualTo(Verdict.DUPLICATE);
    assertThat(judge(FIRST, 1600, 1800)).isEqualTo(Verdict.ACCEPTED);
  }
}
