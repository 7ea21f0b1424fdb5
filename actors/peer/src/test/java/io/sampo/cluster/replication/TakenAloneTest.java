package io.sampo.cluster.replication;

import static io.sampo.cluster.replication.ReplicationSimulation.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PointId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests that the writes which a minority takes with {@code serve_in_minority} are not lost. */
class TakenAloneTest {
  private static final long SECOND = 1_000_000_000;
  private static final int KEPT_IN_LOG = 20;
  private static final int WRITES = 3 * KEPT_IN_LOG;

  @Test
  void writesSurviveWalTruncation() {
    assertNeeded(SafetyMechanism.JOIN, _ -> {});
  }

  @Test
  void writesSurviveARestartAndRecoveryFromAnotherReplica() {
    assertNeeded(SafetyMechanism.GIVE_BACK, PartitionScenario::crash);
  }

  @Test
  void writesSurviveDroppingTheirReplica() {
    assertNeeded(
        SafetyMechanism.DEPARTURE,
        cut -> {
          cut.drop();
          cut.crash();
        });
  }

  /** Receiving the points of one dropped replica must not count as receiving those of the other. */
  @Test
  void writesSurviveDroppingTwoIsolatedReplicasAtOnce() {
    assertNeeded(
        SafetyMechanism.DEPARTURE,
        2,
        cut -> {
          cut.drop();
          cut.crash();
        });
  }

  private static void assertNeeded(SafetyMechanism guard, Consumer<PartitionScenario> more) {
    assertNeeded(guard, 1, more);
  }

  /**
   * Asserts that no write is lost with the safety mechanism, and that some are lost without it.
   *
   * @param alone the number of isolated peers
   * @param more runs before the partition heals
   */
  private static void assertNeeded(
      SafetyMechanism guard, int alone, Consumer<PartitionScenario> more) {
    assertThat(new PartitionScenario(alone, Set.of(SafetyMechanism.MAJORITY)).lost(more)).isEmpty();
    assertThat(new PartitionScenario(alone, Set.of(SafetyMechanism.MAJORITY, guard)).lost(more))
        .isNotEmpty();
  }

  /**
   * A scenario in which all replicas but one are on isolated peers. The remaining peers form a
   * quorum.
   */
  private static final class PartitionScenario {
    private final SimulatedCluster cluster;
    private final List<SimulatedPeer> alone;
    private final SimulatedPeer other;
    private final Set<PointId> acknowledged = new HashSet<>();

    PartitionScenario(int count, Set<SafetyMechanism> lacking) {
      cluster =
          new SimulatedCluster(
              new SplittableRandom(1), 2 * count + 1, KEPT_IN_LOG, 1, lacking, null);
      alone = cluster.peers().subList(0, count);
      other = cluster.peers().get(count);
    }

    /**
     * Runs the scenario, and returns the acknowledged points that some replica lacks at the end.
     */
    Set<PointId> lost(Consumer<PartitionScenario> more) {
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

    /** Drops the replicas of the isolated peers through the majority. */
    void drop() {
      for (var peer : alone) {
        var drop = new CatalogCommand.DropReplica(SHARD.collection(), SHARD.shard(), peer.id());
        other.process().run(() -> other.life().commands.execute(drop, Duration.ofSeconds(5)));
      }
      cluster.pass(2 * SECOND);
    }

    void crash() {
      alone.forEach(SimulatedPeer::crash);
    }
  }
}
