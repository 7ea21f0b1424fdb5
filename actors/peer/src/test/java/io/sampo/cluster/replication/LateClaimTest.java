package io.sampo.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogEvent.ReplicaStateSet;
import io.sampo.shard.model.ReplicaState;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * A partitioned peer accepts writes and asks to mark the other replicas Dead for missing them. When
 * the partition heals, the majority has moved on without it, so that stale request must be
 * rejected.
 */
class LateClaimTest {
  private static final long SECOND = 1_000_000_000;

  @Test
  void onlyTheReplicaThatWasLeftBehindIsDeclaredDead() {
    assertThat(declaredDead(Set.of(SafetyMechanism.MAJORITY))).containsExactly(3L);
    assertThat(declaredDead(Set.of(SafetyMechanism.MAJORITY, SafetyMechanism.CLAIMANT))).hasSize(2);
  }

  private static Set<Long> declaredDead(Set<SafetyMechanism> lacking) {
    var cluster = new SimulatedCluster(new SplittableRandom(1), 3, 1_000_000, 1, lacking, null);
    var dead = new TreeSet<Long>();
    cluster
        .consensus()
        .listen(event -> {
          if (event instanceof ReplicaStateSet(_, _, _, var peer, var state)
              && state == ReplicaState.DEAD) {
            dead.add(peer);
          }
        });
    ReplicationSimulation.begin(cluster, 3, 1);
    var clients = new SimulatedShardClients(cluster, new SplittableRandom(1));
    var alone = cluster.peers().getLast();
    var others = cluster.peers().subList(0, 2);
    for (var other : others) {
      cluster.network().cut(alone.id(), other.id());
      cluster.network().cut(other.id(), alone.id());
    }
    for (int i = 0; i < 20; i++) {
      cluster.peers().forEach(clients::write);
      cluster.pass(SECOND / 5);
    }
    assertThat(dead).containsExactly(alone.id().value());
    cluster.network().heal();
    cluster.pass(20 * SECOND);
    return dead;
  }
}
