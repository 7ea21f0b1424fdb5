package io.sampo.cluster.replication;

import static io.sampo.cluster.replication.ReplicationSimulation.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.ShardId;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests requests to two peers that were both paused, and must compare all their replicas. */
class ManyStaleReplicasTest {
  private static final long SECOND = 1_000_000_000;
  private static final int SHARDS = 2_000;

  private final SplittableRandom random = new SplittableRandom(1);
  private final SimulatedCluster cluster =
      new SimulatedCluster(random, 3, 1_000, 1, Set.of(), null);
  private final List<SimulatedPeer> holders = cluster.peers().subList(0, 2);
  private final SimulatedPeer peer = holders.getFirst();

  @BeforeEach
  void pauseHolders() {
    var ids = holders.stream().map(SimulatedPeer::id).toList();
    var placement =
        IntStream.range(0, SHARDS).boxed().collect(Collectors.toMap(ShardId::new, _ -> ids));
    var config = ReplicationSimulation.config(2, 1);
    cluster
        .consensus()
        .begin(
            new CatalogCommand.CreateCollection(
                "c", SHARD.collection(), config, placement, ReplicaState.ACTIVE));
    cluster.consensus().start();
    cluster.peers().forEach(each -> each.life().start());
    cluster.pass(2 * SECOND);
    passUntil(() -> countStale() == 0);

    cluster.network().steady(); // idle replicas would overtake one whose request is delayed
    holders.forEach(holder -> holder.pause(SECOND));
    passUntil(() -> countStale() > 0);
  }

  @Test
  void servesAWriteBeforeIdleReplicasCatchUp() {
    var written = new SimulatedShardClients(cluster, random).upsert(peer);

    passUntil(written::isDone);

    assertThat(written).isCompleted();
    assertThat(countStale()).isGreaterThan(SHARDS * 3 / 4);
  }

  @Test
  void servesReadsBeforeIdleReplicasCatchUp() {
    var read =
        IntStream.range(0, 10)
            .mapToObj(i -> new ReplicaId(SHARD.collection(), new ShardId(i * SHARDS / 10)))
            .map(id -> peer.life().registry.find(id).orElseThrow().reads())
            .toList();

    passUntil(() -> read.stream().filter(reads -> reads.view().isEmpty()).count() == 0);

    assertThat(countStale()).isGreaterThan(SHARDS * 3 / 4);
    passUntil(() -> countStale() == 0);
  }

  private long countStale() {
    return peer.life().registry.all().values().stream().filter(one -> !one.isCaughtUp()).count();
  }

  private void passUntil(BooleanSupplier condition) {
    for (int step = 0; !condition.getAsBoolean(); step++) {
      assertThat(step).as("steps of 10 ms").isLessThan(3_000);
      cluster.pass(SECOND / 100);
    }
  }
}
