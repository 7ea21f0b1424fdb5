package io.sampo.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests a replica that is known to lack writes and is then partitioned from all peers. */
class KnownBehindTest {
  private static final long SECOND = 1_000_000_000;

  @Test
  void itDoesNotServeUntilTheOthersAreBack() {
    var random = new SplittableRandom(1);
    var cluster = new SimulatedCluster(random, 3, 1_000, 1, Set.of(SafetyMechanism.MAJORITY), null);
    var clients = new SimulatedShardClients(cluster, random);
    var behind = cluster.peers().getFirst();
    var others = cluster.peers().subList(1, 3);
    ReplicationSimulation.begin(cluster, 2, 1);
    behind.fillDisk(30 * SECOND);
    cluster.pass(4 * SECOND);
    clients.write(others.getFirst());
    cluster.pass(3 * SECOND);
    assertThat(cluster.book().acknowledged()).isOne();

    others.forEach(SimulatedPeer::crash);
    cluster.pass(20 * SECOND);

    assertThat(behind.life().replicas.readable(ReplicationSimulation.SHARD)).isEmpty();
    var written = clients.upsert(behind);
    cluster.pass(6 * SECOND);
    assertThat(written)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("peer 2 cannot answer");
    others.forEach(SimulatedPeer::start);
    new ConvergenceCheck(cluster).await();
  }
}
