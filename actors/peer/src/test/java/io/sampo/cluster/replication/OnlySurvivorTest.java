package io.sampo.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests a shard with two replicas, where one is lost while the other still waits to catch up from
 * it.
 */
class OnlySurvivorTest {
  private static final long SECOND = 1_000_000_000;

  @ParameterizedTest(name = "peer {0} is left, peer {1} is asked")
  @CsvSource({"0, 0", "1, 1", "0, 2", "1, 2"})
  void aWriteWaitsUntilItLeads(int left, int asked) {
    var random = new SplittableRandom(1);
    var cluster = new SimulatedCluster(random, 3, 1_000, 1, Set.of(), null);
    var survivor = cluster.peers().get(left);
    ReplicationSimulation.begin(cluster, 2, 1);
    cluster.peers().subList(0, 2).forEach(SimulatedPeer::crash);
    survivor.start();
    cluster.pass(SECOND / 2);
    assertThat(survivor.life().replicas.readable(ReplicationSimulation.SHARD)).isEmpty();

    var written = new SimulatedShardClients(cluster, random).upsert(cluster.peers().get(asked));
    cluster.pass(10 * SECOND);

    assertThat(written).isCompleted();
  }
}
