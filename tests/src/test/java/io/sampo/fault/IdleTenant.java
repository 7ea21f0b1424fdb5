package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A second collection of a round, which is written so rarely that its replicas close. Every second
 * point has expired when it is written. It is forked now and then, regardless of ongoing faults.
 */
final class IdleTenant implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(5);
  private static final Duration HANG_LIMIT = HistoryRound.HANG_LIMIT;
  private static final int MAX_PAUSE_MILLIS = 5_000;
  private static final int MAX_FORKS = 3;
  private static final String METADATA =
      "{\"sampo_consistency\": \"linearizable\", \"sampo_expiry\": {\"field\": \"at\", \"after_sec\": 3600}}";

  private final ReplicatedCollection collection;
  private final List<Peer> peers;
  private final Random random;
  private final CountDownLatch over = new CountDownLatch(1);
  private final Thread thread = new Thread(this::work, "tenant");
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

  private IdleTenant(ReplicatedCollection collection, List<Peer> peers, long seed) {
    this.collection = collection;
    this.peers = List.copyOf(peers);
    this.random = new Random(seed * 7_919L);
  }

  /** Creates the collection; {@code peers} receive the requests. */
  static IdleTenant create(LocalCluster cluster, List<Peer> peers, long seed) {
    return new IdleTenant(ReplicatedCollection.create(cluster, 2, 2, 1, METADATA), peers, seed);
  }

  void start() {
    thread.start();
  }

  private void work() {
    try {
      do {
        var peer = peers.get(random.nextInt(peers.size()));
        write(peer);
        if (forks.size() < MAX_FORKS && random.nextInt(3) == 0) {
          fork(peer);
        }
      } while (!over.await(random.nextInt(MAX_PAUSE_MILLIS), TimeUnit.MILLISECONDS));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Writes an odd point that has expired, and an even one that outlasts any jump of a clock. */
  private void write(Peer peer) {
    lastId += 2;
    var points =
        "{\"points\": [%s, %s]}".formatted(point(lastId - 1, "2001"), point(lastId, "2201"));
    if (peer.send("PUT", path(collection.name()) + "/points?wait=true", Optional.of(points), LIMIT)
        .isOk()) {
      acknowledged.add(lastId);
    }
  }

  private static String point(long id, String year) {
    return "{\"id\": %d, \"vector\": %s, \"payload\": {\"at\": \"%s-01-01T00:00:00Z\"}}"
        .formatted(id, PointReads.vector(id), year);
  }

  private void fork(Peer peer) {
    var name = collection.name() + "-fork-" + forks.size();
    var body = "{\"metadata\": {\"sampo_fork_of\": \"%s\"}}".formatted(collection.name());
    boolean succeeded = peer.send("PUT", path(name), Optional.of(body), LIMIT).isOk();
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
    var scroll = Optional.of("{\"limit\": 10000, \"with_payload\": false}");
    var response =
        cluster.await(
            "the points of " + fork.name(),
            HANG_LIMIT,
            () ->
                peers.getFirst().send("POST", path(fork.name()) + "/points/scroll", scroll, LIMIT)
                            instanceof RequestOutcome.Responded given
                        && (given.isOk() || given.status() == 404)
                    ? Optional.of(given)
                    : Optional.empty());
    if (!response.isOk()) {
      assertThat(fork.succeeded()).as("%s is missing", fork.name()).isFalse();
      return false;
    }
    assertThat(
            response.result().path("points").valueStream().map(point -> point.path("id").asLong()))
        .as("the points of %s", fork.name())
        .containsAll(fork.required())
        .allMatch(id -> id % 2 == 0 && id <= fork.lastId());
    cluster.awaitTrue("equal replicas of " + fork.name(), HANG_LIMIT, () -> areEqual(fork.name()));
    peers.getFirst().drop(fork.name(), HANG_LIMIT);
    return true;
  }

  private boolean areEqual(String name) {
    var digests = ReplicaStates.digests(collection.cluster().running(), name);
    return digests.size() == collection.shards()
        && digests.values().stream()
            .allMatch(ofShard ->
                ofShard.size() >= collection.copies() && Set.copyOf(ofShard.values()).size() == 1);
  }

  private static String path(String collection) {
    return "/collections/" + collection;
  }

  @Override
  public void close() {
    over.countDown();
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
