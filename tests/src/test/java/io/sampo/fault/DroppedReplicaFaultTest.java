package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.Clusters;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests that a replica dropped while its peer is unreachable does not lose writes that only it
 * holds.
 */
@Timeout(420)
class DroppedReplicaFaultTest {
  private static final Duration START_LIMIT = Duration.ofSeconds(60);
  private static final Duration ALONE_LIMIT = Duration.ofSeconds(60);
  private static final Duration HANDOFF_LIMIT = Duration.ofSeconds(60);
  private static final Duration READ_LIMIT = Duration.ofSeconds(5);
  private static final int POINTS = 20;

  /** A peer retains the files of a dropped replica for two minutes. */
  private static final Duration GONE_LIMIT = Duration.ofMinutes(3);

  @RegisterExtension final Clusters clusters = new Clusters();

  @Test
  @Tag("long")
  void writesOnlyItHoldsAreHandedOffWhenItsPeerRestarts() {
    var cluster = clusters.sharedCuttable();
    var collection = ReplicatedCollection.create(cluster, 1, 3, 1);
    var alone = cluster.followers().getLast();
    var others = cluster.running().stream().filter(peer -> peer != alone).toList();
    cluster.network().isolate(alone.number());
    for (long point = 1; point <= POINTS; point++) {
      long number = point;
      cluster.await(
          "write at " + alone,
          ALONE_LIMIT,
          () ->
              Optional.of(collection.upsert(alone, number, number, "weak"))
                  .filter(RequestOutcome::isOk));
    }
    var replica =
        alone.process().folder().resolve("storage/collections/" + collection.name() + "/0");
    assertThat(replica).isDirectory();
    assertThat(ShardCommands.drop(collection, others.getFirst(), alone).isOk()).isTrue();
    alone.kill();
    cluster.network().heal();
    assertThat(others).allMatch(peer -> has(collection, peer, 0));

    alone.start(START_LIMIT);

    cluster.awaitTrue(
        "all points at the others",
        HANDOFF_LIMIT,
        () -> others.stream().allMatch(peer -> has(collection, peer, POINTS)));
    cluster.awaitTrue("removed replica", GONE_LIMIT, () -> !Files.exists(replica));
    assertThat(collection.holders()).containsExactlyInAnyOrderElementsOf(others);
  }

  private static boolean has(ReplicatedCollection collection, Peer peer, int points) {
    return PointReads.scrolled(peer.process().url(), collection.name(), READ_LIMIT)
        .filter(found -> found.size() == points)
        .isPresent();
  }
}
