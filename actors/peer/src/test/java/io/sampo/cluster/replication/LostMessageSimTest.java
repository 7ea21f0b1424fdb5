package io.sampo.cluster.replication;

import static io.sampo.cluster.replication.ReplicationSimulation.SHARD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.UpdateRequest;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Writes that reach a replica long after they ran, which random runs seldom produce. */
class LostMessageSimTest {
  private static final long SECOND = 1_000_000_000;

  @Test
  void aWriteThatItsCrashedLeaderDidNotSendReachesAllReplicas() {
    crashDuringWrite(Set.of());
    assertThatThrownBy(() -> crashDuringWrite(Set.of(SafetyMechanism.ANTI_ENTROPY)))
        .hasMessageContaining("ReplicasConverge");
  }

  private static void crashDuringWrite(Set<SafetyMechanism> lacking) {
    var cluster = new SimulatedCluster(new SplittableRandom(1), 3, 1_000, 1, lacking, null);
    var leader = cluster.peers().getFirst();
    ReplicationSimulation.begin(cluster, 3, 1);
    cluster.network().cut(leader.id(), cluster.peers().getLast().id());
    leader.upsert(PointId.num(1), _ -> {});
    cluster.pass(SECOND / 100);
    leader.crash();
    cluster.network().heal();
    leader.start();
    new ConvergenceCheck(cluster).await();
  }

  @Test
  void bothSidesOfAPartitionExchangeTheirWritesAtOnce() {
    var seeds = List.of(1, 2, 3, 4);
    assertThat(seeds).allMatch(seed -> exchangesWrites(seed, Set.of()));
    assertThat(seeds)
        .anyMatch(seed -> !exchangesWrites(seed, Set.of(SafetyMechanism.PARTITION_HEALING)));
  }

  private static boolean exchangesWrites(int seed, Set<SafetyMechanism> lacking) {
    var cluster =
        new SimulatedCluster(
            new SplittableRandom(seed), 3, 1_000, 1, SafetyMechanism.andMajority(lacking), null);
    var holders = cluster.peers().subList(0, 2);
    ReplicationSimulation.begin(cluster, 2, 1);
    holders.forEach(cluster::isolate);
    cluster.pass(3 * SECOND);
    holders.forEach(peer -> peer.upsert(PointId.num(0), _ -> {}));
    cluster.pass(2 * SECOND);
    holders.forEach(peer -> peer.upsert(PointId.num(peer.id().value()), _ -> {}));
    cluster.pass(2 * SECOND);
    cluster.network().heal();
    cluster.pass(SECOND); // often too short for an election and a recovery
    var written = List.of(PointId.num(1), PointId.num(2));
    return holders.stream()
        .allMatch(peer -> peer.disk().points(SHARD).orElseThrow().keySet().containsAll(written));
  }

  @Test
  void aReplicaDoesNotServeWhileAnotherPeerWithholdsWritesFromIt() {
    assertThat(servesWhileDisabled(Set.of())).isFalse();
    assertThat(servesWhileDisabled(Set.of(SafetyMechanism.CLAIM))).isTrue();
  }

  /** The replica returns before the peers have elected a coordinator that could mark it Dead. */
  private static boolean servesWhileDisabled(Set<SafetyMechanism> lacking) {
    var cluster = new SimulatedCluster(new SplittableRandom(1), 3, 1_000, 1, lacking, null);
    var writer = cluster.peers().getFirst();
    var returning = cluster.peers().get(1);
    ReplicationSimulation.begin(cluster, 2, 1);
    cluster.peers().subList(1, 3).forEach(SimulatedPeer::crash);
    writer.upsert(PointId.num(1), _ -> {});
    cluster.pass(6 * SECOND);
    returning.start();
    while (!writer.life().sets.of(SHARD).isEnabled(returning.id())) {
      if (returning.life().replicas.readable(SHARD).isPresent()) {
        return true;
      }
      cluster.pass(SECOND / 100);
    }
    return false;
  }

  @Test
  void anIsolatedUpsertDoesNotReviveAPointThatWasDeletedLater() {
    deleteAfterIsolatedUpsert(Set.of());
    assertThatThrownBy(() -> deleteAfterIsolatedUpsert(Set.of(SafetyMechanism.TOMBSTONES)))
        .hasMessageMatching("(?s)(AckedWritesSurvive|ReplicasConverge|SameOperations).*");
  }

  private static void deleteAfterIsolatedUpsert(Set<SafetyMechanism> lacking) {
    var random = new SplittableRandom(1);
    var cluster = new SimulatedCluster(random, 3, 1_000, 1, lacking, null);
    var isolated = cluster.peers().getFirst();
    var point = PointId.num(0);
    ReplicationSimulation.begin(cluster, 2, 1);
    cluster.isolate(isolated);
    var _ = new SimulatedShardClients(cluster, random).upsert(isolated);
    cluster.pass(4 * SECOND);
    var request = new UpdateRequest.Delete(new PointSelector.Ids(List.of(point)), null);
    var delete = new ClientWrite(point, request, UpdateFixtures.WAIT, cluster.time().nowNanos());
    cluster.book().begin(delete);
    var _ = cluster.writes().send(cluster.peers().get(1), delete);
    cluster.pass(15 * SECOND);
    cluster.network().heal();
    new ConvergenceCheck(cluster).await();
  }
}
