package io.sampo.fault;

import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Simulates an operator who randomly moves replicas, reshards and drains a peer, regardless of
 * ongoing faults.
 */
final class RandomOperator implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(3);
  private static final Duration DRAIN_LIMIT = HistoryRound.HANG_LIMIT;
  private static final int MAX_PAUSE_MILLIS = 4_000;
  private static final int MAX_SHARDS = 8;
  private static final List<String> METHODS = List.of("snapshot", "stream_records", "wal_delta");

  private final ReplicatedCollection collection;
  private final Random random;
  private final Map<String, Integer> accepted = new ConcurrentSkipListMap<>();
  private final CountDownLatch over = new CountDownLatch(1);
  private final Thread thread = new Thread(this::work, "operator");
  private Optional<Leaving> leaving = Optional.empty();

  private record Leaving(Peer peer, long id) {}

  RandomOperator(ReplicatedCollection collection, long seed) {
    this.collection = collection;
    this.random = new Random(seed * 31_337L);
  }

  /** Names a running peer to drain and remove from the cluster. */
  void planDrain(Peer peer) {
    leaving = Optional.of(new Leaving(peer, ShardCommands.id(peer)));
  }

  /** Starts sending commands. */
  void start() {
    thread.start();
  }

  /** Waits until the drained peer has left the cluster, then stops its process. */
  void awaitDrain() {
    leaving.ifPresent(one -> {
      collection.cluster().awaitTrue("emptied " + one.peer(), DRAIN_LIMIT, () -> drain(one));
      collection.cluster().discard(one.peer());
      accepted.put("drain", 1);
    });
  }

  private boolean drain(Leaving one) {
    var path = "/cluster/peer/%d?drain=true&timeout=1".formatted(one.id());
    return any(collection.cluster().peers()).send("DELETE", path, Optional.empty(), LIMIT)
            instanceof RequestOutcome.Responded given
        && given.result().asBoolean();
  }

  /** Returns the number of accepted commands by type. */
  Map<String, Integer> accepted() {
    return accepted;
  }

  private void work() {
    try {
      while (!over.await(random.nextInt(MAX_PAUSE_MILLIS), TimeUnit.MILLISECONDS)) {
        var asked = any(collection.cluster().peers());
        collection.states(asked).ifPresent(states -> command(asked, states));
        leaving.filter(_ -> random.nextInt(4) == 0).ifPresent(this::drain);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void command(Peer asked, ReplicaStates states) {
    if (random.nextBoolean()) {
      any(collection.cluster().peers())
          .view()
          .ifPresent(target -> move(asked, states, target.peerId()));
      return;
    }
    send(asked, "start_resharding", resharding(states.shards()));
    if (random.nextInt(5) == 0) {
      send(asked, "abort_resharding", "{}");
    }
  }

  /** Chooses another number of shards. Sometimes it takes only one step towards it. */
  private String resharding(int shards) {
    int drawn = random.nextInt(1, MAX_SHARDS);
    int target = drawn < shards ? drawn : drawn + 1;
    return random.nextInt(4) == 0
        ? "{\"direction\": \"%s\"}".formatted(target > shards ? "up" : "down")
        : "{\"shard_number\": %d}".formatted(target);
  }

  private void move(Peer asked, ReplicaStates states, long to) {
    var movable =
        states.local().keySet().stream()
            .filter(shard -> states.state(shard, to).isEmpty())
            .sorted()
            .toList();
    if (!movable.isEmpty()) {
      send(
          asked,
          "move_shard",
          "{\"shard_id\": %d, \"from_peer_id\": %d, \"to_peer_id\": %d, \"method\": \"%s\"}"
              .formatted(any(movable), states.peer(), to, any(METHODS)));
    }
  }

  private void send(Peer asked, String command, String members) {
    var path = "/collections/%s/cluster?timeout=%d".formatted(collection.name(), LIMIT.toSeconds());
    if (asked
        .send("POST", path, Optional.of("{\"%s\": %s}".formatted(command, members)), LIMIT)
        .isOk()) {
      accepted.merge(command, 1, Integer::sum);
    }
  }

  private <T> T any(List<T> from) {
    return from.get(random.nextInt(from.size()));
  }

  /** Stops sending commands. Accepted operations continue. */
  @Override
  public void close() {
    over.countDown();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
