package io.sampo.bench;

import io.sampo.contract.SampoProcess;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.RequestOutcome;
import io.sampo.truth.DataSet;
import io.sampo.truth.GrpcProtocolClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Doubles and then halves a collection's shard count under two readers and a writer. Uses three
 * peers and one replica per shard. If the property {@code sampo.baseline} names the launcher of the
 * released build, that is measured too.
 */
final class ReshardingBench {
  private static final int PEERS = 3;
  private static final int SHARDS = 4;
  private static final Duration LIMIT = Duration.ofMinutes(20);
  private static final Duration BEFORE = Duration.ofSeconds(10);

  private final LocalCluster cluster;
  private final BenchCollection collection;
  private final DataSet data;

  /** The time, the CPU time of all peers and the p99 of reads, until nothing is left to index. */
  private record Cost(String change, double seconds, double cpuSeconds, long readP99Nanos) {}

  private ReshardingBench(LocalCluster cluster, BenchCollection collection, DataSet data) {
    this.cluster = cluster;
    this.collection = collection;
    this.data = data;
  }

  static void run(DataSet data, Path folder) throws IOException {
    var costs = measure(data, folder.resolve("current"), SampoProcess.launcher().orElseThrow());
    var baseline = System.getProperty("sampo.baseline");
    if (baseline != null) {
      var released = measure(data, folder.resolve("released"), Path.of(baseline));
      for (int i = 0; i < costs.size(); i++) {
        var cost = costs.get(i);
        System.out.printf(
            "%s, relative to the released build: read p99 %.2f, time %.2f, CPU %.2f%n",
            cost.change(),
            (double) cost.readP99Nanos() / released.get(i).readP99Nanos(),
            cost.seconds() / released.get(i).seconds(),
            cost.cpuSeconds() / released.get(i).cpuSeconds());
      }
    }
  }

  private static List<Cost> measure(DataSet data, Path folder, Path launcher) throws IOException {
    System.out.println(launcher);
    try (var cluster = LocalCluster.direct(Files.createDirectories(folder), PEERS)) {
      cluster.peers().forEach(peer -> peer.process().launcher(launcher));
      cluster.start();
      var collection = BenchCollection.create(cluster, data, SHARDS, 1);
      collection.store(data, data.size());
      var bench = new ReshardingBench(cluster, collection, data);
      collection.awaitGreen();
      bench.idle("warming");
      return List.of(bench.measure(SHARDS, 2 * SHARDS), bench.measure(2 * SHARDS, SHARDS));
    }
  }

  private Cost measure(int from, int to) {
    var before = idle("before");
    try (var load = startLoad()) {
      long start = System.nanoTime();
      double cpuBefore = cpuSeconds();
      reshard(from, to);
      double ended = (System.nanoTime() - start) / 1e9;
      collection.awaitGreen();
      double seconds = (System.nanoTime() - start) / 1e9;
      double cpu = cpuSeconds() - cpuBefore;
      var during = load.end();
      var cost = new Cost(from + " to " + to + " shards", seconds, cpu, during.maxReads());
      collection.checkCount(data.size());
      System.out.printf(
          "%s: ended after %.1f s, green after %.1f s and %.1f CPU-s; %s%n",
          cost.change(), ended, cost.seconds(), cost.cpuSeconds(), during);
      System.out.printf(
          "read p99 is %.2f times that of before%n",
          (double) during.maxReads() / before.maxReads());
      return cost;
    }
  }

  /** Runs the clients without a resharding. */
  private ClusterLoad.Result idle(String what) {
    try (var load = startLoad()) {
      double cpuBefore = cpuSeconds();
      Waits.sleep(BEFORE);
      var result = load.end();
      System.out.printf("%s: %.1f CPU-s; %s%n", what, cpuSeconds() - cpuBefore, result);
      return result;
    }
  }

  private ClusterLoad startLoad() {
    return ClusterLoad.start(
        collection, data, cluster.peers().subList(0, 2), GrpcProtocolClient::searchIndexed);
  }

  private double cpuSeconds() {
    return ClusterBench.cpu(cluster).stream()
        .mapToDouble(cpu -> cpu.secondsSince(Duration.ZERO))
        .sum();
  }

  private void reshard(int from, int to) {
    var path = "/collections/" + collection.name() + "/cluster";
    var body =
        "{\"start_resharding\": {\"direction\": \"%s\", \"shard_number\": %d}}"
            .formatted(to > from ? "up" : "down", to);
    var response = cluster.peer(0).send("POST", path, Optional.of(body), LIMIT);
    if (!response.isOk()) {
      throw new IllegalStateException(response.toString());
    }
    if (cluster.await("the end of the resharding", LIMIT, () -> finalShardCount(path)) != to) {
      throw new IllegalStateException("the resharding was aborted");
    }
  }

  private Optional<Integer> finalShardCount(String path) {
    return cluster.peer(0).get(path) instanceof RequestOutcome.Responded given
            && given.status() == 200
            && !given.result().has("resharding_operations")
        ? Optional.of(given.result().path("shard_count").asInt())
        : Optional.empty();
  }
}
