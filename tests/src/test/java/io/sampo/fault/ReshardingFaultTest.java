package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests adding a shard under reads and writes, with a peer killed in each resharding stage. */
@Tag("long")
class ReshardingFaultTest extends ClusterTestBase {
  private static final int POINTS = 6_000;

  /** Resharding stage names, as logged when each stage begins. */
  private static final List<String> STAGES =
      List.of("MigratingPoints", "HandingOver", "ReadHashRingCommitted", "WriteHashRingCommitted");

  private final LocalCluster cluster = clusters.direct(3);

  /** The role of the peer that is killed. */
  enum Victim {
    SOURCE,
    TARGET,
    COORDINATOR
  }

  @ParameterizedTest
  @EnumSource
  void noPointIsLostOrDuplicatedWhicheverPeerIsKilled(Victim victim) {
    cluster.start();
    for (var stage : STAGES) {
      var collection = ReplicatedCollection.create(cluster, 2, 2, 1).withManyPoints(POINTS);
      collection.command(cluster.peer(0), "start_resharding", "{'direction': 'up'}").require(200);
      var killed = victim(collection, victim);
      var others = cluster.others(killed);
      try (var load = new Load(collection, others)) {
        var begins = "resharding of %s: %s".formatted(collection.name(), stage);
        while (cluster.peers().stream().noneMatch(peer -> peer.logs(begins))) {
          Thread.onSpinWait();
        }
        killed.kill();
        killed.start();
        collection.awaitLayout("end of the resharding", layout -> !layout.resharding());
        load.check(List.of());
        collection.with(3, 2).awaitRecovery();
        load.check(cluster.peers());
        assertThat(cluster.peers())
            .map(collection::size)
            .as("%s killed while %s", victim, stage)
            .containsOnly(POINTS + Math.min(load.writes(), Load.POINTS));
      }
      collection.drop();
    }
  }

  private Peer victim(ReplicatedCollection collection, Victim victim) {
    return switch (victim) {
      case COORDINATOR -> cluster.coordinatorsHost();
      case SOURCE -> holder(collection, 0);
      case TARGET -> holder(collection, 2);
    };
  }

  private Peer holder(ReplicatedCollection collection, int shard) {
    return cluster.await(
        "a holder of shard " + shard,
        () ->
            cluster.peers().stream()
                .filter(peer ->
                    collection.replicasOn(peer).stream().anyMatch(one -> one.shard() == shard))
                .min(Comparator.comparingLong(Peer::id)));
  }
}
