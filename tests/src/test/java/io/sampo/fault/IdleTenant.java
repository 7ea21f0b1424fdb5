package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.harness.Dice;
import io.sampo.harness.Request;
import io.sampo.harness.Rest;
import io.sampo.harness.Waits;
import io.sampo.harness.Workers;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A second collection of a round, which is written so rarely that its replicas close. Every second
 * point has expired when it is written. It is forked now and then, regardless of ongoing faults.
 */
final class IdleTenant {
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(5);
  private static final int MAX_FORKS = 3;
  private static final String METADATA =
      "{'sampo_consistency': 'linearizable', 'sampo_expiry': {'field': 'at', 'after_sec': 3600}}";

  private final ReplicatedCollection collection;
  private final List<Peer> peers;
  private final Dice dice;
  private final List<Fork> forks = new ArrayList<>();
  private final Set<Long> acknowledged = new HashSet<>();
  private long lastId;

  /**
   * A requested fork.
   *
   * @param required the live points that were acknowledged before the request
   * @param lastId the last point that was sent before the request had succeeded
   */
  private record Fork(String name, boolean succeeded, Set<Long> required, long lastId) {}

  /** Creates the collection; {@code peers} receive the requests. */
  IdleTenant(LocalCluster cluster, List<Peer> peers, long seed) {
    this.collection = ReplicatedCollection.create(cluster, 2, 2, 1, METADATA);
    this.peers = List.copyOf(peers);
    this.dice = new Dice(seed * 7_919L);
  }

  void start(Workers workers) {
    workers.repeat(_ -> {
      var peer = dice.pick(peers).within(LIMIT);
      write(peer);
      if (forks.size() < MAX_FORKS && dice.oneIn(3)) {
        fork(peer);
      }
      return dice.upTo(MAX_PAUSE);
    });
  }

  /** Writes an odd point that has expired, and an even one that outlasts any jump of a clock. */
  private void write(Rest peer) {
    lastId += 2;
    var points = "{'points': [%s, %s]}".formatted(point(lastId - 1, "2001"), point(lastId, "2201"));
    if (peer.put(collection.path() + "/points?wait=true", points).isOk()) {
      acknowledged.add(lastId);
    }
  }

  /** Returns a point whose time is in this year. */
  static String point(long id, String year) {
    return "{'id': %d, 'vector': %s, 'payload': {'at': '%s-01-01T00:00:00Z'}}"
        .formatted(id, ExpectedPoint.vectorOf(id), year);
  }

  private void fork(Rest peer) {
    var name = collection.name() + "-fork-" + forks.size();
    var body = "{'metadata': {'sampo_fork_of': '%s'}}".formatted(collection.name());
    boolean succeeded = peer.put("/collections/" + name, body).isOk();
    forks.add(
        new Fork(name, succeeded, Set.copyOf(acknowledged), succeeded ? lastId : Long.MAX_VALUE));
  }

  /** Checks and deletes the collection and its forks, and returns how many forks exist. */
  int check() {
    int existing = 0;
    for (var fork : forks) {
      existing += check(fork) ? 1 : 0;
    }
    var _ = check(new Fork(collection.name(), true, acknowledged, lastId));
    return existing;
  }

  /** Returns false if the collection does not exist, which only a failed request permits. */
  private boolean check(Fork fork) {
    var cluster = collection.cluster();
    var copy = new ReplicatedCollection(cluster, fork.name(), 0, 0);
    var scroll = Request.of("POST", copy.path() + "/points/scroll", "{'limit': 10000}");
    var response = cluster.insist(peers.getFirst(), scroll).require(200, 404);
    if (!response.isOk()) {
      assertThat(fork.succeeded()).as("%s is missing", fork.name()).isFalse();
      return false;
    }
    assertThat(
            response.result().path("points").valueStream().map(point -> point.path("id").asLong()))
        .as("the points of %s", fork.name())
        .containsAll(fork.required())
        .allMatch(id -> id % 2 == 0 && id <= fork.lastId());
    cluster.awaitTrue("equal replicas of " + fork.name(), () -> areEqual(copy.digests()));
    peers.getFirst().drop(fork.name(), Waits.LIMIT);
    return true;
  }

  private boolean areEqual(Map<Integer, Map<String, String>> digests) {
    return digests.size() == collection.shards()
        && digests.values().stream()
            .allMatch(ofShard ->
                ofShard.size() >= collection.copies() && Set.copyOf(ofShard.values()).size() == 1);
  }
}
