package io.sampo.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.raft.LogHistory.Tenure;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogHistoryTest {
  private static final LogHistory COMMON = LogHistory.UNKNOWN.append(1, 1, 100).extendTo(10);
  private static final LogHistory LATER = COMMON.append(11, 2, 200).extendTo(20);

  @Test
  void aShorterHistoryLacksEntriesButDoesNotConflict() {
    assertThat(COMMON.conflictsWith(LATER)).isFalse();
    assertThat(COMMON.lacks(LATER)).isTrue();
    assertThat(LATER.lacks(COMMON)).isFalse();
  }

  @Test
  void anotherLeaderAtTheSameIndexConflictsEvenInTheSameTerm() {
    var reused = COMMON.append(11, 2, 201).extendTo(5_000);

    assertThat(COMMON.extendTo(11).conflictsWith(LATER)).isTrue();
    assertThat(reused.conflictsWith(LATER)).isTrue();
    assertThat(reused.findReusedTerm(LATER)).hasValue(11);
  }

  @Test
  void whatAnEarlierReleaseHasNotRecordedIsNoConflict() {
    var upgraded = LogHistory.UNKNOWN.extendTo(15);

    assertThat(List.of(upgraded, upgraded.append(16, 2, Tenure.NO_ID), upgraded.append(21, 3, 300)))
        .noneMatch(LATER::conflictsWith);
  }

  @Test
  void oldTenuresAreForgottenWithoutAConflict() {
    var history = LATER;
    for (int term = 3; term < 1_000; term++) {
      history = history.append(history.end() + 1, term, term);
    }

    assertThat(history.tenures()).hasSize(LogHistory.MAX_TENURES);
    assertThat(history.lacks(LATER)).isFalse();
  }

  @Test
  void aSnapshotOfAnEarlierReleaseDoesNotProlongTheLastTenure() {
    try (var store = new CrashingDisk().open()) {
      var tracker =
          new HistoryTracker(
              store,
              () -> {
                throw new AssertionError("needs no log");
              },
              () -> 1);
      var state = tracker.open(RecordingStateMachine::new);
      var adapter = new StateMachineAdapter(state, tracker, true, _ -> {});
      adapter.installSnapshot(10, List.copyOf(StateMachineAdapter.chunks(10, state, COMMON)));
      assertThat(RaftStoreInitializer.storedHistory(store, state.applied())).isEqualTo(COMMON);

      adapter.installSnapshot(20, List.of(ByteBuffer.allocate(Long.BYTES).putLong(20).array()));

      assertThat(RaftStoreInitializer.storedHistory(store, state.applied()))
          .isEqualTo(LogHistory.UNKNOWN.extendTo(20));
    }
  }
}
