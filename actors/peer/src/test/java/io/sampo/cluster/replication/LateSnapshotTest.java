package io.sampo.cluster.replication;

import static io.sampo.cluster.replication.ReplicationSimulation.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.Stamp;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** A snapshot request of a finished transfer must not roll back a replica that is Active again. */
class LateSnapshotTest {
  private static final long STEP_NANOS = 2_000_000;

  @Test
  void anActiveReplicaKeepsItsLatestWrites() {
    assertThat(losesWrites(Set.of())).isFalse();
    assertThat(losesWrites(Set.of(SafetyMechanism.FILLED))).isTrue();
  }

  private static boolean losesWrites(Set<SafetyMechanism> lacking) {
    var cluster = new SimulatedCluster(new SplittableRandom(1), 3, 1_000_000, 1, lacking, null);
    ReplicationSimulation.begin(cluster, 3, 1);
    var clients = new SimulatedShardClients(cluster, new SplittableRandom(1));
    var source = cluster.peers().getFirst();
    var target = cluster.peers().getLast();
    target.process().run(() -> target.life().takeFiles(source.id(), SHARD));
    long latest = 0;
    for (int step = 0; step < 1_000; step++) {
      if (step % 20 == 0) {
        var _ = clients.upsert(source);
      }
      cluster.pass(STEP_NANOS);
      var stamps = target.disk().points(SHARD).orElseThrow().values();
      long now = stamps.stream().mapToLong(Stamp::hlt).max().orElse(0);
      if (now < latest) {
        return true;
      }
      latest = now;
    }
    return false;
  }
}
