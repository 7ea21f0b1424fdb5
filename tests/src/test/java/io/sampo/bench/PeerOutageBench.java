package io.sampo.bench;

import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.truth.DataSet;
import java.time.Duration;
import java.util.Map;

/**
 * Measures an outage: one peer is killed under two readers and a writer, stays down for a while and
 * restarts. That peer is neither the leader nor the coordinator's host.
 */
final class PeerOutageBench {
  private static final int POINTS = 20_000;
  private static final Duration WARM_UP = Duration.ofSeconds(10);
  private static final Duration BEFORE = Duration.ofSeconds(3);
  private static final Duration START_LIMIT = Duration.ofSeconds(60);
  private static final double MAX_START_SECONDS = 5;

  /**
   * Poll interval. Each poll queries all peers and takes CPU time from the one that is starting.
   */
  private static final Duration POLL = Duration.ofMillis(100);

  private static final Map<Duration, Double> LIMITS =
      Map.of(Duration.ofSeconds(5), 2.5, Duration.ofSeconds(20), 3.0, Duration.ofSeconds(60), 5.0);

  private final LocalCluster cluster;
  private final DataSet data;
  private final BenchCollection collection;

  /** Creates the benchmark with a collection that holds part of the data set. */
  PeerOutageBench(LocalCluster cluster, DataSet data) {
    this.cluster = cluster;
    this.data = data;
    this.collection = BenchCollection.create(cluster, data, ClusterBench.COPIES);
    collection.store(data, Math.min(POINTS, data.size()));
  }

  /** Runs the same load without killing a peer, to warm up clients and peers. */
  void warmUp() {
    ClusterLoad.Result load;
    try (var clients = ClusterLoad.start(collection, data, cluster.peers().subList(0, 2))) {
      Waits.sleep(WARM_UP);
      load = clients.end();
    }
    System.out.printf("  first %d s: %s%n", WARM_UP.toSeconds(), load);
  }

  void run(Duration length) {
    var victim = bystander();
    var others = cluster.peers().stream().filter(peer -> peer != victim).toList();
    long fallbacks = fallbacks();
    ClusterLoad.Result load;
    RestartTimes back;
    try (var clients = ClusterLoad.start(collection, data, others)) {
      Waits.sleep(BEFORE);
      victim.kill();
      Waits.sleep(length);
      back = start(victim);
      load = clients.end();
    }
    double limit = LIMITS.getOrDefault(length, Double.POSITIVE_INFINITY);
    boolean kept =
        back.ready() <= MAX_START_SECONDS
            && back.active() <= limit
            && load.isWell()
            && fallbacks() == fallbacks;
    System.out.printf(
        "  away %2d s: ready %.2f s after its start (limit %.0f), Active %.2f s after /healthz (limit %.1f), %s; %s  %s%n",
        length.toSeconds(),
        back.ready(),
        MAX_START_SECONDS,
        back.active(),
        limit,
        fallbacks() == fallbacks ? "by delta" : "NOT by delta",
        load,
        kept ? "kept" : "OVER");
  }

  private Peer bystander() {
    var leader = cluster.leader();
    var host = cluster.coordinatorsHost();
    return cluster.peers().stream()
        .filter(peer -> peer != leader && peer != host)
        .findFirst()
        .orElseThrow();
  }

  /**
   * Restart times of a peer.
   *
   * @param ready seconds from process start to {@code /readyz}
   * @param active seconds from {@code /healthz} until its replicas were Active
   */
  private record RestartTimes(double ready, double active) {}

  private RestartTimes start(Peer victim) {
    long began = System.nanoTime();
    victim.launch();
    cluster.awaitTrue("answer of " + victim, START_LIMIT, () -> victim.get("/healthz").isOk());
    long healthy = System.nanoTime();
    double ready = 0;
    double active = 0;
    while (ready == 0 || active == 0) {
      if (secondsSince(healthy) > START_LIMIT.toSeconds()) {
        throw new IllegalStateException("it does not come back, or its replicas do not");
      }
      Waits.sleep(POLL);
      if (ready == 0 && victim.get("/readyz").isOk()) {
        ready = secondsSince(began);
      }
      if (active == 0 && collection.isActive()) {
        active = secondsSince(healthy);
      }
    }
    return new RestartTimes(ready, active);
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  /** Counts, from the logs, how often a replica fell back to a full copy. */
  private long fallbacks() {
    return cluster.peers().stream()
        .flatMap(peer -> peer.process().output().lines())
        .filter(
            line ->
                line.contains("Starting snapshot transfer")
                    || line.contains("Starting stream_records transfer"))
        .count();
  }
}
