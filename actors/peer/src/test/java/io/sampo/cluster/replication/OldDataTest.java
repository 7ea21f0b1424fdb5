package io.sampo.cluster.replication;

import static io.sampo.cluster.replication.ReplicationSimulation.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.shard.model.ReplicaState;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that a peer does not serve stale data from a replica that was dropped while the peer was
 * offline.
 */
class OldDataTest {
  private static final long MILLI = 1_000_000;
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  private final SimulatedCluster cluster =
      new SimulatedCluster(new SplittableRandom(1), 3, 1_000_000, 1, Set.of(), null);
  private final SimulatedPeer one = cluster.peers().getFirst();

  @BeforeEach
  void begin() {
    ReplicationSimulation.begin(cluster, 2, 1);
    assertThat(one.life().replicas.readable(SHARD)).isPresent();
  }

  /** Drops the first peer's replica through the other peers. */
  private void leave() {
    execute(
        new CatalogCommand.SetReplicaStates(
            SHARD.collection(),
            List.of(SHARD.shard()),
            one.id(),
            ReplicaState.ACTIVE,
            ReplicaState.DEAD));
    execute(new CatalogCommand.DropReplica(SHARD.collection(), SHARD.shard(), one.id()));
    assertThat(cluster.consensus().states(cluster.consensus().latest(), SHARD.shard()))
        .hasSize(1)
        .doesNotContainKey(one.id());
  }

  private void execute(CatalogCommand command) {
    var other = cluster.peers().getLast();
    other.process().run(() -> other.life().commands.execute(command, PATIENCE));
    cluster.pass(4_000 * MILLI);
  }

  private void assertSilentFor(int millis) {
    for (int i = 0; i < 10 * millis; i++) {
      cluster.pass(MILLI / 10);
      assertThat(one.life().replicas.readable(SHARD)).as("after %d µs", 100 * i).isEmpty();
    }
  }

  @Test
  void afterARestart() {
    one.crash();
    leave();
    one.start();
    assertSilentFor(1_000);
  }

  /**
   * When the peer resumes, it sees both the responses to its catch-up requests and that its replica
   * was dropped.
   */
  @Test
  void afterAPauseWhileItAskedTheOthers() {
    cluster.peers().forEach(SimulatedPeer::crash);
    one.start();
    cluster.pass(240 * MILLI);
    one.pause(9_000 * MILLI);
    cluster.peers().forEach(SimulatedPeer::start);
    leave();
    cluster.pass(990 * MILLI);
    assertSilentFor(1_000);
  }

  @Test
  void afterAPause() {
    one.pause(9_000 * MILLI);
    leave();
    cluster.pass(990 * MILLI);
    assertSilentFor(1_000);
  }
}
