package io.sampo.shard.replication;

import static io.sampo.shard.replication.ThreeReplicas.SELF;
import static io.sampo.shard.replication.ThreeReplicas.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.shard.model.ReplicaState;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class TombstoneRetentionTest {
  private static final long NOW = Duration.ofDays(20_000).toMillis();

  private final ThreeReplicas committed =
      new ThreeReplicas(ReplicaState.ACTIVE, ReplicaState.ACTIVE, ReplicaState.ACTIVE);
  private final TombstoneRetention deletions =
      new TombstoneRetention(
          new ReplicaSetTracker(committed, SELF, true), ClusterMembershipView.alone(SELF));

  @Test
  void deletionsAreForgottenWhenNothingOlderIsUnderWay() {
    assertThat(deletions.purgeBefore(SHARD, NOW)).isBetween(1L, NOW << 16);
  }

  @Test
  void noneIsForgottenWhileAReplicaIsAway() {
    committed.agree(ReplicaState.ACTIVE, ReplicaState.DEAD, ReplicaState.ACTIVE);
    assertThat(deletions.purgeBefore(SHARD, NOW)).isEqualTo(Long.MIN_VALUE);
  }
}
