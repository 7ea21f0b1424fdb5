package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.Clusters;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests moving and replicating shards under client reads and writes. */
@Timeout(180)
@Tag("extended")
class MovedShardClusterTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  void movingTheOnlyReplicaFailsNoRequest() {
    assertMovesFailNoRequest(clusters.shared(), 2);
  }

  @Test
  @Tag("long")
  void movingBackAndForthFailsNoRequest() {
    assertMovesFailNoRequest(clusters.shared(), 6);
  }

  private static void assertMovesFailNoRequest(LocalCluster cluster, int rounds) {
    var collection = ReplicatedCollection.create(cluster, 1, 1, 1);
    try (var load = ReplicaLoad.start(collection, cluster.peers())) {
      for (int round = 0; round < rounds || load.reads() <= 100; round++) {
        var from = holder(collection);
        var to = cluster.peer((from.number() + 1 + round % 2) % 3);
        var asked = cluster.peer(round % 3);
        assertThat(ShardCommands.transfer(collection, asked, "move_shard", from, to))
            .matches(RequestOutcome::isOk);
        cluster.awaitTrue("move to " + to, LIMIT, () -> collection.holders().equals(List.of(to)));
        collection.awaitActive();
      }
      var result = load.end();
      assertThat(result.writeFailures()).isEmpty();
      assertThat(result.failedReads()).as(result.toString()).isZero();
      assertThat(result.reads()).isGreaterThan(100);
      cluster.peers().forEach(peer -> result.assertLatest(collection, peer));
    }
  }

  @Test
  @Tag("long")
  void aReplicaIsCopiedAndAnotherDropped() {
    var cluster = clusters.direct(3);
    cluster.start();
    var collection = ReplicatedCollection.create(cluster, 1, 1, 1);
    var first = holder(collection);
    var second = cluster.peer((first.number() + 1) % 3);
    try (var load = ReplicaLoad.start(collection, cluster.peers())) {
      assertThat(ShardCommands.drop(collection, second, first).toString())
          .contains("Shard 0 must have at least one active replica after removing");
      assertThat(ShardCommands.transfer(collection, second, "replicate_shard", first, second))
          .matches(RequestOutcome::isOk);
      var both = new ReplicatedCollection(cluster, collection.name(), 1, 2);
      both.awaitActive();
      assertThat(ShardCommands.drop(collection, second, first)).matches(RequestOutcome::isOk);
      collection.awaitActive();
      assertThat(collection.holders()).containsExactly(second);
      var result = load.end();
      assertThat(result.writeFailures()).isEmpty();
      assertThat(result.failedReads()).as(result.toString()).isZero();
      cluster.peers().forEach(peer -> result.assertLatest(collection, peer));
    }
  }

  private static Peer holder(ReplicatedCollection collection) {
    return collection.holders().getFirst();
  }
}
