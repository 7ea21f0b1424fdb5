package io.sampo.cluster.replication;

import static io.sampo.cluster.replication.ReplicationSimulation.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.ring.HashRing;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.transfer.model.TransferMethod;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A partitioned peer accepts writes. The other peers drop its replica and add a shard that owns
 * some of those points. Then the partition heals.
 */
class DroppedBeforeReshardingTest {
  private static final long SECOND = 1_000_000_000;
  private static final long STEP = SECOND / 1000;
  private static final int WRITES = 60;

  @ParameterizedTest(name = "its log keeps {0} operations; it is to have a replica again: {1}")
  @CsvSource({"1000, false", "20, false", "1000, true", "20, true"})
  void theShardGetsItsOwnPointsAndNeverShowsOthers(int keptInLog, boolean again) {
    var cluster =
        new SimulatedCluster(
            new SplittableRandom(1), 3, keptInLog, 1, Set.of(SafetyMechanism.MAJORITY), null);
    var alone = cluster.peers().getFirst();
    var other = cluster.peers().get(1);
    ReplicationSimulation.begin(cluster, 2, 1);
    cluster.isolate(alone);
    cluster.pass(2 * SECOND);
    var acknowledged = write(cluster, alone);
    alone.crash();
    ask(
        cluster,
        other,
        new CatalogCommand.DropReplica(SHARD.collection(), SHARD.shard(), alone.id()));
    ask(
        cluster,
        other,
        new CatalogCommand.StartResharding(
            SHARD.collection(),
            new UUID(0, 1),
            true,
            null,
            List.of(other.id(), cluster.peers().getLast().id()),
            null,
            true));
    var ring = new HashRing(cluster.consensus().collection().shardIds());
    var own = acknowledged.stream().filter(id -> ring.owner(id).equals(SHARD.shard())).toList();
    assertThat(cluster.consensus().collection().resharding()).isNull();
    assertThat(own).isNotEmpty().hasSizeLessThan(acknowledged.size());

    if (again) {
      var copy =
          new CatalogCommand.StartTransfer(
              SHARD.collection(),
              SHARD.shard(),
              other.id(),
              alone.id(),
              true,
              TransferMethod.SNAPSHOT);
      other.process().run(() -> other.life().commands.execute(copy, Duration.ofSeconds(5)));
    }
    cluster.network().heal();
    alone.start();

    for (long passed = 0; passed < 10 * SECOND; passed += STEP) {
      cluster.pass(STEP);
      assertThat(shown(other)).allMatch(id -> ring.owner(id).equals(SHARD.shard()));
    }
    assertThat(shown(other)).containsAll(own);
    assertThat(alone.life().replicas.readable(SHARD).isPresent()).isEqualTo(again);
  }

  @Test
  void theShardOfAnAbortedReshardingDoesNotReviveDeletedPoints() {
    var cluster =
        new SimulatedCluster(
            new SplittableRandom(1), 3, 1000, 1, Set.of(SafetyMechanism.MAJORITY), null);
    var source = cluster.peers().getFirst();
    var alone = cluster.peers().getLast();
    var added = new ReplicaId(SHARD.collection(), new ShardId(1));
    ReplicationSimulation.begin(cluster, 2, 1);
    var points = write(cluster, source);
    source
        .process()
        .run(() -> source.life().commands.execute(addShard(alone), Duration.ofSeconds(5)));
    BooleanSupplier filled =
        () ->
            alone
                .life()
                .replicas
                .readable(added)
                .filter(shard -> !shard.alive().isEmpty())
                .isPresent();
    cluster.time().run(5 * SECOND, filled);
    assertThat(filled.getAsBoolean()).isTrue();
    cluster.isolate(alone);
    ask(
        cluster,
        source,
        new CatalogCommand.AbortResharding(SHARD.collection(), 0, "a peer is down"));
    var deletions = new AtomicInteger();
    source.write(new UpdateOperation.DeletePoints(List.copyOf(points)), deletions::incrementAndGet);
    cluster.pass(Duration.ofMinutes(11).toNanos());
    // The flush after another write purges the expired tombstones.
    source.write(
        new UpdateOperation.DeletePoints(List.of(PointId.num(WRITES))), deletions::incrementAndGet);
    cluster.pass(10 * SECOND);
    assertThat(deletions).hasValue(2);
    ask(cluster, source, addShard(source));

    cluster.network().heal();
    cluster.pass(10 * SECOND);

    assertThat(source.life().replicas.readable(added).orElseThrow().alive()).isEmpty();
  }

  private static CatalogCommand addShard(SimulatedPeer peer) {
    return new CatalogCommand.StartResharding(
        SHARD.collection(), peer.newId(), true, null, List.of(peer.id()), null, true);
  }

  private static Set<PointId> shown(SimulatedPeer peer) {
    return peer.life().replicas.readable(SHARD).orElseThrow().alive().keySet();
  }

  private static void ask(SimulatedCluster cluster, SimulatedPeer peer, CatalogCommand command) {
    peer.process().run(() -> peer.life().commands.execute(command, Duration.ofSeconds(5)));
    cluster.pass(5 * SECOND);
  }

  /** Writes points through the peer, and returns the ids of the acknowledged ones. */
  private static Set<PointId> write(SimulatedCluster cluster, SimulatedPeer at) {
    var acknowledged = new HashSet<PointId>();
    for (int point = 0; point < WRITES; point++) {
      at.upsert(PointId.num(point), acknowledged::add);
      cluster.pass(SECOND / 50);
    }
    return acknowledged;
  }
}
