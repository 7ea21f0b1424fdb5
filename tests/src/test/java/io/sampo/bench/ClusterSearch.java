package io.sampo.bench;

import io.sampo.peers.LocalCluster;
import io.sampo.truth.DataSet;
import io.sampo.truth.GroundTruthQuery;
import io.sampo.truth.GrpcProtocolClient;
import io.sampo.truth.Metric;
import java.io.IOException;
import java.util.Optional;

/**
 * Compares search latency over three shards on three peers with three shards on one peer,
 * alternating between the two; then measures again with one of the three peers down.
 */
record ClusterSearch(DataSet data, LocalCluster one, LocalCluster three) {
  private static final int POINTS = 30_000;
  private static final int FIRST = 1_500;

  /** Warm-up searches, after which the JIT compilers of all peers are nearly idle. */
  private static final int WARM_UP = 12_000;

  private static final int COUNTED = 1_500;
  private static final double LIMIT_MILLIS = 0.5;
  private static final double[] NO_SCORES = {};

  void run() throws IOException {
    int points = Math.min(POINTS, data.size());
    var alone = BenchCollection.create(one, data, 1);
    alone.store(data, points);
    var spread = BenchCollection.create(three, data, ClusterBench.COPIES);
    spread.store(data, points);
    try (var oneDoor = new GrpcProtocolClient(one.peer(0).process().grpcPort());
        var threeDoor = new GrpcProtocolClient(three.peer(0).process().grpcPort())) {
      compare("three peers, just started", FIRST, alone, oneDoor, spread, threeDoor);
      compare("three peers", WARM_UP, alone, oneDoor, spread, threeDoor);
      three.peer(2).kill();
      compare("three peers, one dead", FIRST, alone, oneDoor, spread, threeDoor);
    }
  }

  private void compare(
      String what,
      int warmUp,
      BenchCollection alone,
      GrpcProtocolClient oneDoor,
      BenchCollection spread,
      GrpcProtocolClient door)
      throws IOException {
    var ofOne = new Latencies();
    var ofThree = new Latencies();
    for (int i = 0; i < warmUp + COUNTED; i++) {
      ask(oneDoor, alone, i, i < warmUp ? new Latencies() : ofOne);
      ask(door, spread, i, i < warmUp ? new Latencies() : ofThree);
    }
    double more = ofThree.medianMillis() - ofOne.medianMillis();
    System.out.printf(
        "exact search of %,d points, %s: %.2f ms longer at the median than on one (limit %.1f)  %s%n",
        Math.min(POINTS, data.size()),
        what,
        more,
        LIMIT_MILLIS,
        more <= LIMIT_MILLIS ? "kept" : "OVER");
    System.out.println("  one peer: " + ofOne.summary());
    System.out.println("  " + what + ": " + ofThree.summary());
  }

  private void ask(GrpcProtocolClient door, BenchCollection collection, int i, Latencies into)
      throws IOException {
    var vector = data.queries().row(i % data.queries().rows());
    var request = new GroundTruthQuery("", Metric.COSINE, vector, Optional.empty(), NO_SCORES);
    long start = System.nanoTime();
    door.search(collection.name(), Optional.empty(), request);
    into.add(System.nanoTime() - start);
  }
}
