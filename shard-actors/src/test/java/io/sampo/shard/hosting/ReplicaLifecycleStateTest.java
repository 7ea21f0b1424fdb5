package io.sampo.shard.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.shard.actor.LocalReplicaAssignment;
import io.sampo.shard.actor.ReplicaFixture;
import io.sampo.shard.model.ReplicaState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ReplicaLifecycleStateTest {
  private final ReplicaLifecycleState replica =
      new ReplicaLifecycleState(wish(ReplicaState.ACTIVE));

  @Test
  void backoffDoublesUpToAMaximum() {
    var pauses = new ArrayList<Long>();
    for (int i = 0; i < 8; i++) {
      pauses.add(replica.nextBackoff().toMillis());
    }
    assertThat(pauses).containsExactly(500L, 1000L, 2000L, 4000L, 8000L, 16000L, 30000L, 30000L);
    for (int i = 0; i < 100; i++) {
      assertThat(replica.nextBackoff()).isEqualTo(Duration.ofSeconds(30));
    }
    assertThat(replica.stage()).isEqualTo(ReplicaLifecycleState.Stage.WAITING);
  }

  @Test
  void dataIsClearedOnlyOnceUntilTheReplicaHasRecovered() {
    assertThat(replica.mayClear()).as("nobody brings it back").isFalse();
    replica.desired(wish(ReplicaState.RECOVERY));
    assertThat(replica.mayClear()).isTrue();
    replica.clear();
    assertThat(replica.mayClear()).isFalse();
    replica.desired(wish(ReplicaState.PARTIAL));
    assertThat(replica.mayClear()).isFalse();
    assertThat(replica.isCleared()).isTrue();
    replica.desired(wish(ReplicaState.ACTIVE));
    assertThat(replica.isCleared()).isFalse();
    replica.desired(wish(ReplicaState.PARTIAL));
    assertThat(replica.mayClear()).isTrue();
  }

  @ParameterizedTest
  @EnumSource(ReplicaState.class)
  void onlyAReplicaThatOthersCanRefillMayBeReset(ReplicaState state) {
    boolean filled =
        switch (state) {
          case DEAD, PARTIAL, RECOVERY, PARTIAL_SNAPSHOT, MANUAL_RECOVERY, LISTENER -> true;
          case ACTIVE, INITIALIZING, RESHARDING, RESHARDING_SCALE_DOWN, ACTIVE_READ -> false;
        };
    assertThat(new ReplicaLifecycleState(wish(state)).mayRestartEmpty()).isEqualTo(filled);
  }

  @Test
  void whatIsWantedAgainWhileItIsRemovedComesBackOnce() {
    assertThat(replica.unassign()).isTrue();
    assertThat(replica.unassign()).as("again").isFalse();
    replica.settle();
    replica.reassign(wish(ReplicaState.PARTIAL));
    assertThat(replica.settled()).isNotDone();
    assertThat(replica.isWanted()).as("it is removed first").isFalse();
    assertThat(replica.isReassigned()).isTrue();
    assertThat(replica.isWanted()).isTrue();
    replica.unassign();
    assertThat(replica.isReassigned()).isFalse();
  }

  @Test
  void whatIsNotWantedAfterAllDoesNotComeBack() {
    replica.unassign();
    replica.reassign(wish(ReplicaState.PARTIAL));
    replica.unassign();
    assertThat(replica.isReassigned()).isFalse();
  }

  @Test
  void whoAsksAfterAFailureIsToldOfTheNextAttempt() {
    var first = replica.settled();
    replica.retry();
    assertThat(replica.settled()).as("it has not failed").isSameAs(first);
    replica.fail(new IllegalStateException("torn"));
    assertThat(first).isCompletedExceptionally();
    replica.retry();
    replica.settle();
    assertThat(replica.settled()).isCompleted();
  }

  private static LocalReplicaAssignment wish(ReplicaState state) {
    return new LocalReplicaAssignment(
        ReplicaFixture.ID, Path.of("shard"), ReplicaFixture.config(), state, true);
  }
}
