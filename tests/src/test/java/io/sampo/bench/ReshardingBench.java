package io.sampo.bench;

import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import io.sampo.truth.DataSet;
import io.sampo.truth.GrpcProtocolClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Doubles and then halves a collection's shard count under two readers and a writer. Uses three
 * peers and one replica per shard.
 */
final class ReshardingBench {
  private static final int PEERS = 3;
  private static final int SHARDS = 4;

  /** Number of rounds. The first one still includes JIT compilation. */
  private static final int ROUNDS = 2;

  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final Duration BEFORE = Duration.ofSeconds(10);

  private final LocalCluster cluster;
  private final BenchCollection collection;
  private final DataSet data;

  private ReshardingBench(LocalCluster cluster, BenchCollection collection, DataSet data) {
    this.cluster = cluster;
    this.collection = collection;
    this.data = data;
  }

  static void run(DataSet data, Path folder) throws IOException {
    try (var cluster = LocalCluster.direct(folder, PEERS)) {
      cluster.start();
      var collection = BenchCollection.create(cluster, data, SHARDS, 1);
      collection.store(data, data.size());
      var bench = new ReshardingBench(cluster, collection, data);
      collection.awaitGreen();
      bench.underLoad("warming", () -> Waits.sleep(BEFORE));
      for (int round = 1; round <= ROUNDS; round++) {
        bench.compare("up", SHARDS, 2 * SHARDS);
        bench.compare("down", 2 * SHARDS, SHARDS);
      }
    }
  }

  /** Compares reads during resharding with reads just before it. */
  private void compare(String direction, int from, int to) {
    collection.awaitGreen();
    var before = underLoad("before", () -> Waits.sleep(BEFORE));
    var during = underLoad(direction, () -> reshard(direction, from, to));
    System.out.printf(
        "read p99 is %.2f times that of before (limit 2)%n",
        (double) during.maxReads() / before.maxReads());
  }

  private ClusterLoad.Result underLoad(String what, Runnable work) {
    try (var load =
        ClusterLoad.start(
            collection, data, cluster.peers().subList(0, 2), GrpcProtocolClient::searchIndexed)) {
      work.run();
      var result = load.end();
      System.out.println(what + ": " + result);
      collection.checkCount(data.size());
      return result;
    }
  }

  /** Reshards from {@code from} to {@code to} shards, one shard at a time. */
  private void reshard(String direction, int from, int to) {
    long start = System.nanoTime();
    double movingBefore = secondsMoving();
    double moved = 0;
    for (int shards = from; shards != to; shards += Integer.signum(to - from)) {
      moved += (double) data.size() / Math.max(shards, shards + Integer.signum(to - from));
      var response =
          cluster
              .peer(0)
              .send(
                  "POST",
                  "/collections/" + collection.name() + "/cluster",
                  Optional.of(
                      "{\"start_resharding\": {\"direction\": \"%s\"}}".formatted(direction)),
                  LIMIT);
      if (!response.isOk()) {
        throw new IllegalStateException(response.toString());
      }
      TransferBench.await(() -> cluster.peers().stream().allMatch(this::isOver));
    }
    double moving = secondsMoving() - movingBefore;
    System.out.printf(
        "%d to %d shards in %.1f s; %,.0f points moved in %.1f s of these, %,.0f a second%n",
        from, to, (System.nanoTime() - start) / 1e9, moved, moving, moved / moving);
  }

  /** Returns the total time of point migration stages so far, from the coordinators' logs. */
  private double secondsMoving() {
    var stage =
        Pattern.compile(
            "^(\\S+Z) .*resharding of %s: (\\w+)$".formatted(collection.name()), Pattern.MULTILINE);
    var begun = new TreeMap<Instant, String>();
    for (var peer : cluster.peers()) {
      stage
          .matcher(peer.process().output())
          .results()
          .forEach(line -> begun.put(Instant.parse(line.group(1)), line.group(2)));
    }
    double seconds = 0;
    for (var one : begun.entrySet()) {
      var next = begun.higherKey(one.getKey());
      if (one.getValue().equals("MigratingPoints") && next != null) {
        seconds += Duration.between(one.getKey(), next).toMillis() / 1e3;
      }
    }
    return seconds;
  }

  private boolean isOver(Peer peer) {
    return peer.get("/collections/" + collection.name() + "/cluster")
            instanceof RequestOutcome.Responded given
        && given.status() == 200
        && !given.text().contains("resharding_operations");
  }
}
