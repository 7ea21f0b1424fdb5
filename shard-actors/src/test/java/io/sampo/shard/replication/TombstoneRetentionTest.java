package io.sampo.shard.replication;

import static io.sampo.shard.replication.ThreeReplicas.SELF;
import static io.sampo.shard.replication.ThreeReplicas.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TombstoneRetentionTest {
  private static final long NOW = Duration.ofDays(20_000).toMillis();

  private final ThreeReplicas committed =
      new ThreeReplicas(ReplicaState.ACTIVE, ReplicaState.ACTIVE, ReplicaState.ACTIVE);
  private final ReplicaSetTracker sets = new ReplicaSetTracker(committed, SELF, true);
  private final ReplicaRegistry replicas =
      new ReplicaRegistry(
          SystemScheduler.INSTANCE, MemoryBudget.unlimited(), _ -> Optional.empty());
  private final ReplicaClient client =
      (ReplicaClient)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {ReplicaClient.class},
              (_, _, _) ->
                  RejectedException.failed(new Rejection.ShardUnavailable("there is no peer")));
  private final TombstoneRetention deletions =
      new TombstoneRetention(
          sets,
          ClusterMembershipView.alone(SELF),
          new ListenerWatermarks(
              replicas, sets, client, new WalCatchUp(replicas, sets, client)::from));

  @Test
  void deletionsAreForgottenWhenNothingOlderIsUnderWay() {
    assertThat(deletions.purgeBefore(SHARD, NOW)).isBetween(1L, NOW << 16);
  }

  @Test
  void noneIsForgottenWhileAReplicaIsAway() {
    committed.agree(ReplicaState.ACTIVE, ReplicaState.DEAD, ReplicaState.ACTIVE);
    assertThat(deletions.purgeBefore(SHARD, NOW)).isEqualTo(Long.MIN_VALUE);
    assertThat(deletions.hold(SHARD)).contains("the replica on peer 2 is Dead");
  }

  @Test
  void noneIsForgottenWhileAFailedReplicaCannotBeMarkedDead() {
    sets.disable(SHARD, sets.of(SHARD).othersInSync().getFirst());
    assertThat(deletions.purgeBefore(SHARD, NOW)).isEqualTo(Long.MIN_VALUE);
  }
}
