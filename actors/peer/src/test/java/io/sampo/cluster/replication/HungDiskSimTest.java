package io.sampo.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.shard.model.ReplicaState;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a shard with three replicas and write factor 2 while disks hang. */
class HungDiskSimTest {
  private static final long SECOND = 1_000_000_000;
  private static final long HANG = 40 * SECOND;
  private static final long NOTICE = 7 * SECOND;

  private static SimulatedCluster start(SplittableRandom random, Set<SafetyMechanism> without) {
    var cluster = new SimulatedCluster(random, 3, 1_000, 1, without, null);
    ReplicationSimulation.begin(cluster, 3, 2);
    cluster.pass(5 * SECOND);
    return cluster;
  }

  private static boolean serves(SimulatedPeer peer) {
    return peer.life().replicas.readable(ReplicationSimulation.SHARD).isPresent();
  }

  /** Hangs the first peer's disk, and returns the cluster when a write has succeeded without it. */
  private static SimulatedCluster writePastAHungDisk(long seed, Set<SafetyMechanism> without) {
    var random = new SplittableRandom(seed);
    var cluster = start(random, without);
    var hung = cluster.peers().getFirst();
    hung.hangDisk(HANG, NOTICE);
    var written = new SimulatedShardClients(cluster, random).upsert(cluster.peers().getLast());
    for (long waited = 0; waited < 15 * SECOND && !written.isDone(); waited += SECOND / 100) {
      cluster.pass(SECOND / 100);
    }
    assertThat(written).isCompleted();
    return cluster;
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void aWriteGoesOnWithoutTheReplicaWhichThenServesNoReadsUntilItHasRecovered(long seed) {
    var cluster = writePastAHungDisk(seed, Set.of());

    for (int second = 0; second < 20; second++) {
      assertThat(serves(cluster.peers().getFirst())).as("after %d s", second).isFalse();
      cluster.pass(SECOND);
    }
    cluster.pass(HANG);
    new ConvergenceCheck(cluster).await();
    assertThat(serves(cluster.peers().getFirst())).isTrue();
  }

  @Test
  void withoutTheWithdrawalTheReplicaServesStaleReads() {
    var cluster = writePastAHungDisk(1, Set.of(SafetyMechanism.WITHDRAWAL));

    assertThat(serves(cluster.peers().getFirst())).isTrue();
  }

  @Test
  void whenAllDisksHangReadsGoOnAndWritesWait() {
    var random = new SplittableRandom(1);
    var cluster = start(random, Set.of());
    cluster.peers().forEach(peer -> peer.hangDisk(HANG, NOTICE));
    var written = new SimulatedShardClients(cluster, random).upsert(cluster.peers().getLast());
    cluster.pass(HANG - SECOND);
    assertThat(written).isNotDone();
    assertThat(cluster.peers()).allMatch(HungDiskSimTest::serves);

    cluster.pass(5 * SECOND);

    assertThat(written).isCompleted();
    assertThat(
            cluster
                .consensus()
                .states(cluster.consensus().latest(), ReplicationSimulation.SHARD.shard())
                .values())
        .containsOnly(ReplicaState.ACTIVE);
  }
}
