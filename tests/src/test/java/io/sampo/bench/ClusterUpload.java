package io.sampo.bench;

import io.sampo.peers.LocalCluster;
import io.sampo.truth.DataSet;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Measures the total CPU cost of uploads over all peers, in several passes as the JIT warms up.
 * Each pass uses its own collection and deletes it, so the next pass reuses its page cache memory:
 * in a VM guest, the first touch of a page costs more than writing it.
 */
record ClusterUpload(LocalCluster cluster, DataSet data, int copies) {
  private static final int POINTS = 100_000;
  private static final int PASSES = 8;
  private static final int PER = 100_000;

  /**
   * Wait after an upload. Exceeds the flush interval, so that the flush is included in the cost.
   */
  private static final Duration SETTLE = Duration.ofSeconds(8);

  /**
   * CPU-seconds per 100,000 points.
   *
   * @param all CPU time of all processes during the upload
   * @param idle CPU time of the idle processes over the same duration
   */
  record Cost(double all, double idle) {
    double own() {
      return all - idle;
    }
  }

  /** Returns the cost of each pass. The first includes JVM warm-up. */
  List<Cost> costs() {
    int points = Math.min(POINTS, data.size());
    return IntStream.range(0, PASSES).mapToObj(_ -> pass(points)).toList();
  }

  private Cost pass(int points) {
    var collection = BenchCollection.create(cluster, data, copies);
    double perPoints = PER / (double) points;
    double idlePerSecond = seconds(() -> Waits.sleep(SETTLE)) / SETTLE.toSeconds();
    long from = System.nanoTime();
    double all =
        seconds(
            () -> {
              collection.store(data, points);
              Waits.sleep(SETTLE);
            });
    double took = (System.nanoTime() - from) / 1e9;
    collection.delete();
    return new Cost(all * perPoints, idlePerSecond * took * perPoints);
  }

  private double seconds(Runnable work) {
    var processes = ClusterBench.cpu(cluster);
    var before = processes.stream().map(ServerCpu::total).toList();
    work.run();
    double seconds = 0;
    for (int i = 0; i < processes.size(); i++) {
      seconds += processes.get(i).secondsSince(before.get(i));
    }
    return seconds;
  }
}
