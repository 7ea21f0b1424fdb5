package io.sampo.cluster.replication;

import static io.sampo.cluster.replication.ReplicationSimulation.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.storage.model.PointId;
import java.time.Duration;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A peer stops with a write that only it has, and restarts with a catalog from before its drop. */
class LateHandOverTest {
  @ParameterizedTest
  @CsvSource({"1, 1", "9, 0"})
  void aDroppedReplicaHandsOverOnlyRecentWrites(int minutesDown, int handedOver) {
    var cluster =
        new SimulatedCluster(
            new SplittableRandom(1), 3, 1000, 1, Set.of(SafetyMechanism.MAJORITY), null);
    var dropped = cluster.peers().getFirst();
    var other = cluster.peers().get(1);
    ReplicationSimulation.begin(cluster, 2, 1);
    cluster.isolate(dropped);
    cluster.pass(Duration.ofSeconds(2).toNanos());
    dropped.upsert(PointId.num(1), _ -> {});
    cluster.pass(Duration.ofSeconds(1).toNanos());
    dropped.crash();
    var drop = new CatalogCommand.DropReplica(SHARD.collection(), SHARD.shard(), dropped.id());
    other.process().run(() -> other.life().commands.execute(drop, Duration.ofSeconds(5)));
    cluster.pass(Duration.ofMinutes(minutesDown).toNanos());

    cluster.network().heal();
    dropped.start();
    cluster.pass(Duration.ofSeconds(10).toNanos());

    assertThat(other.life().replicas.readable(SHARD).orElseThrow().alive()).hasSize(handedOver);
    assertThat(dropped.life().replicas.readable(SHARD)).isEmpty();
  }
}
