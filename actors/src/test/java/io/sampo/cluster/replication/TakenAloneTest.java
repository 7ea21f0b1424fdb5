package io.sampo.cluster.replication;

import static io.sampo.cluster.replication.ReplicationSimulation.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.catalog.CatalogCommand;
import io.sampo.cluster.collection.routing.ShardWrite;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.WriteOptions;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A peer that hears nobody takes writes where one copy is enough; nobody may lose them. */
class TakenAloneTest {
  private static final long SECOND = 1_000_000_000;
  private static final int KEPT_IN_LOG = 20;
  private static final int WRITES = 3 * KEPT_IN_LOG;

  @Test
  void alsoWhatItsLogHasGivenUp() {
    assertNeeded(Guard.JOIN, _ -> {});
  }

  @Test
  void alsoWhereItStartsAgainAndIsFilledFromAnother() {
    assertNeeded(Guard.GIVE_BACK, cut -> cut.alone.crash());
  }

  @Test
  void alsoWhereItsReplicaIsDroppedMeanwhile() {
    assertNeeded(
        Guard.DEPARTURE,
        cut -> {
          cut.drop();
          cut.alone.crash();
        });
  }

  /**
   * Nothing is lost, and something would be without that guard.
   *
   * @param more happens before the peers hear each other again
   */
  private static void assertNeeded(Guard guard, Consumer<Cut> more) {
    assertThat(new Cut(Set.of()).lost(more)).isEmpty();
    assertThat(new Cut(Set.of(guard)).lost(more)).isNotEmpty();
  }

  /** One of two replicas is on a peer that hears nobody. */
  private static final class Cut {
    private final SimulatedCluster cluster;
    private final SimulatedPeer alone;
    private final SimulatedPeer other;
    private final Set<PointId> acknowledged = new HashSet<>();

    Cut(Set<Guard> lacking) {
      cluster = new SimulatedCluster(new SplittableRandom(1), 3, KEPT_IN_LOG, 1, lacking, null);
      alone = cluster.peers().getFirst();
      other = cluster.peers().get(1);
    }

    /** What clients were told is done, and some replica does not have at the end. */
    Set<PointId> lost(Consumer<Cut> more) {
      ReplicationSimulation.begin(cluster, 2, 1);
      for (var peer : cluster.peers().subList(1, 3)) {
        cluster.network().cut(alone.id(), peer.id());
        cluster.network().cut(peer.id(), alone.id());
      }
      for (int i = 0; i < WRITES; i++) {
        write(alone, i);
        write(other, WRITES + i);
      }
      cluster.pass(5 * SECOND);
      assertThat(acknowledged)
          .filteredOn(id -> ((PointId.Num) id).value() < WRITES)
          .hasSizeGreaterThan(KEPT_IN_LOG);
      more.accept(this);
      cluster.network().heal();
      alone.start();
      cluster.pass(60 * SECOND);
      var states = cluster.consensus().states(cluster.consensus().latest(), SHARD.shard());
      assertThat(states.values()).containsOnly(ReplicaState.ACTIVE);
      var lost = new HashSet<PointId>();
      for (var peer : states.keySet()) {
        var points = cluster.peer(peer).life().replicas.readable(SHARD).orElseThrow();
        acknowledged.stream().filter(id -> !points.alive().containsKey(id)).forEach(lost::add);
      }
      return lost;
    }

    private void write(SimulatedPeer at, int point) {
      var id = PointId.num(point);
      var update = new UpdateOperation.Upsert(List.of(new Point(id, Map.of(), Payload.EMPTY)));
      at.process()
          .run(
              () ->
                  at.life()
                      .routes
                      .router(SHARD)
                      .write(new ShardWrite.Schema(update), WriteOptions.WAIT)
                      .thenAccept(_ -> acknowledged.add(id)));
      cluster.pass(SECOND / 50);
    }

    /** The others agree that there is no replica on that peer any more. */
    void drop() {
      var drop = new CatalogCommand.DropReplica(SHARD.collection(), SHARD.shard(), alone.id());
      other.process().run(() -> other.life().gateway.execute(drop, Duration.ofSeconds(5)));
      cluster.pass(2 * SECOND);
    }
  }
}
