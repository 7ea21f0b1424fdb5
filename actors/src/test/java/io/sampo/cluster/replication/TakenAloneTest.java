package io.sampo.cluster.replication;

import static io.sampo.cluster.replication.ReplicationSimulation.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.catalog.CatalogCommand;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PointId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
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
    assertNeeded(Guard.GIVE_BACK, Cut::crash);
  }

  @Test
  void alsoWhereItsReplicaIsDroppedMeanwhile() {
    assertNeeded(
        Guard.DEPARTURE,
        cut -> {
          cut.drop();
          cut.crash();
        });
  }

  /** The points of one of them do not stand for those of the other. */
  @Test
  void alsoWhereTwoSuchReplicasAreDroppedByTheSameMetadata() {
    assertNeeded(
        Guard.DEPARTURE,
        2,
        cut -> {
          cut.drop();
          cut.crash();
        });
  }

  private static void assertNeeded(Guard guard, Consumer<Cut> more) {
    assertNeeded(guard, 1, more);
  }

  /**
   * Nothing is lost, and something would be without that guard.
   *
   * @param alone how many peers hear nobody
   * @param more happens before the peers hear each other again
   */
  private static void assertNeeded(Guard guard, int alone, Consumer<Cut> more) {
    assertThat(new Cut(alone, Set.of()).lost(more)).isEmpty();
    assertThat(new Cut(alone, Set.of(guard)).lost(more)).isNotEmpty();
  }

  /** All replicas but one are on peers that hear nobody. The other peers are a majority. */
  private static final class Cut {
    private final SimulatedCluster cluster;
    private final List<SimulatedPeer> alone;
    private final SimulatedPeer other;
    private final Set<PointId> acknowledged = new HashSet<>();

    Cut(int count, Set<Guard> lacking) {
      cluster =
          new SimulatedCluster(
              new SplittableRandom(1), 2 * count + 1, KEPT_IN_LOG, 1, lacking, null);
      alone = cluster.peers().subList(0, count);
      other = cluster.peers().get(count);
    }

    /** What clients were told is done, and some replica does not have at the end. */
    Set<PointId> lost(Consumer<Cut> more) {
      ReplicationSimulation.begin(cluster, alone.size() + 1, 1);
      alone.forEach(cluster::isolate);
      for (int i = 0; i < WRITES; i++) {
        for (int peer = 0; peer <= alone.size(); peer++) {
          cluster.peers().get(peer).upsert(PointId.num(peer * WRITES + i), acknowledged::add);
          cluster.pass(SECOND / 50);
        }
      }
      cluster.pass(5 * SECOND);
      for (int peer = 0; peer < alone.size(); peer++) {
        int writer = peer;
        assertThat(acknowledged)
            .filteredOn(id -> ((PointId.Num) id).value() / WRITES == writer)
            .hasSizeGreaterThan(KEPT_IN_LOG);
      }
      more.accept(this);
      cluster.network().heal();
      alone.forEach(SimulatedPeer::start);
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

    /** The others agree that there are no replicas on those peers any more. */
    void drop() {
      for (var peer : alone) {
        var drop = new CatalogCommand.DropReplica(SHARD.collection(), SHARD.shard(), peer.id());
        other.process().run(() -> other.life().gateway.execute(drop, Duration.ofSeconds(5)));
      }
      cluster.pass(2 * SECOND);
    }

    void crash() {
      alone.forEach(SimulatedPeer::crash);
    }
  }
}
